/** A parent may still undo a child that ended with it, but not one that an operator has terminated directly. */
import { expect, it } from "vitest"
import type { Message } from "../../../../src/durable/journal/Journal.ts"
import { sentByParent } from "../../../../src/durable/journal/storedNames.ts"
import { nextOperatorCommand, terminationDetails } from "../../../../src/durable/worker/inbox/terminatedRollbacks.ts"

type Command = Pick<Message, "kind" | "name">

const byOperator = (kind: Command["kind"]): Command => ({ kind, name: "" })
const byParent: Command = { kind: "terminate", name: sentByParent }

it.each([
  ["only its parent has terminated it", [byOperator("pause"), byParent], { endedWithCaller: true }],
  [
    "an operator had cancelled it before",
    [byOperator("cancel"), byParent],
    { endedWithCaller: true, wasCancelled: true }
  ],
  ["an operator has terminated it too", [byParent, byOperator("terminate")], undefined],
  ["an operator has terminated it, and then cancelled it", [byOperator("terminate"), byOperator("cancel")], undefined]
])("a terminated child records whether its parent may undo it, if %s", (_, commands, expected) => {
  expect(terminationDetails(commands.reduce(nextOperatorCommand, undefined))).toEqual(expected)
})
