/** A rollback goes backwards through the steps, but undoes a result before an unfinished attempt with the same key. */
import { expect, it } from "vitest"
import { inUndoOrder } from "../../../../src/durable/worker/undo/undoOrder.ts"
import { untyped } from "../../../support/loose.ts"

/** Reads "target 1 a" as a step's kind, the number of its visit, and its branch. */
const stepOf = (text: string) => {
  const [kind, seq, name] = text.split(" ")
  const generation = { state: 1, number: 1, branch: name && { name } }
  return untyped<{ readonly seq: number; readonly text: string }>({
    text,
    seq: Number(seq),
    undo: { kind },
    generation
  })
}

it.each([
  ["a result moves behind a later attempt", "target 1, unfinished 1", "unfinished 1, target 1"],
  ["a branch's result does too", "branch 1 a, unfinished 1 a, run 1 b", "unfinished 1 a, branch 1 a, run 1 b"],
  ["it moves behind the last attempt", "unfinished 1, target 1, unfinished 1", "unfinished 1, unfinished 1, target 1"],
  ["it stays behind an earlier attempt", "unfinished 1, run 1 b, target 1", undefined],
  ["it ignores another visit's attempt", "target 1, unfinished 2", undefined],
  ["it ignores another branch's attempt", "branch 1 a, unfinished 1 b", undefined],
  ["it ignores a child's call", "branch 1 a, run 1 a, unfinished 2", undefined],
  ["a child's call never moves", "run 1 a, unfinished 1 a", undefined]
])("in the list of steps to undo, %s", (_, completed, expected = completed) => {
  const steps = inUndoOrder(completed.split(", ").map(stepOf))
  expect(steps.map(({ text }) => text).join(", ")).toBe(expected)
})
