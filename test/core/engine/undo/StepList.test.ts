import { expect, it } from "vitest"
import { type Frame, restoredFrame } from "../../../../src/core/engine/model/frame.ts"
import { StepList } from "../../../../src/core/engine/undo/StepList.ts"

const stepIn = (frame: Frame, name: string) => ({ frame, name, before: undefined })
const outer: Frame = { outer: undefined }
const inner: Frame = { outer }

// The code calls a group of steps a frame. Steps that were restored from storage must be listed too.
it("`StepList.within` lists the steps in a group and its subgroups, in the order they were added", () => {
  const list = new StepList<ReturnType<typeof stepIn>>()
  const [a, b, c] = [stepIn(inner, "a"), stepIn(restoredFrame, "b"), stepIn(outer, "c")]
  for (const step of [a, b, c]) list.add(step)
  expect(list.within(outer)).toEqual([a, b, c])
  expect(list.within(inner)).toEqual([a, b])
})

it("removing an already removed step from a `StepList` has no effect", () => {
  const list = new StepList<ReturnType<typeof stepIn>>()
  const [a, b] = [stepIn(inner, "a"), stepIn(inner, "b")]
  list.add(a)
  expect(list.within(outer)).toEqual([a])
  list.remove(a)
  list.add(b)
  list.remove(a)
  expect([list.size, list.within(outer)]).toEqual([1, [b]])
})
