import { expect, it } from "vitest"
import { invalidJsonMessage } from "../../../src/operate/cli/jsonArguments.ts"

it.each([
  "^lamp",
  "{^item:1}",
  '{"item": ^lamp}',
  '{"a":[1,-2.5e3,{},[],null],^}',
  '{"a" ^1}',
  '["é\\n\\"" ^2]',
  '"C:^\\data"',
  '"two^\nlines"',
  "{} ^}",
  '{"item":"lamp^',
  "[1, ^"
])("the message about invalid JSON gives the position of the ^ in %j, and does not repeat the JSON", (marked) => {
  const text = marked.replace("^", "")
  const problem = marked.endsWith("^") ? "ends too early" : "has a mistake"
  expect(invalidJsonMessage(text)).toMatch(new RegExp(`${problem} at position ${marked.indexOf("^")}$`))
  expect(invalidJsonMessage(text)).not.toContain(text)
})
