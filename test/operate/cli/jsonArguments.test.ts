import { expect, it } from "vitest"
import { invalidJsonMessage } from "../../../src/operate/cli/jsonArguments.ts"

it.each([
  ["{item:1}", "at position 1"],
  ['{"a" 1}', "at position 5"],
  ["[1, ", "end of JSON input"]
])("the message about the invalid JSON %j gives an example, and says where the mistake is", (text, position) => {
  expect(invalidJsonMessage(text)).toMatch(new RegExp(`^Expected JSON, such as .*${position}`))
})
