/** Updates wait for a run's next write. If the journal rejects that write, none of them may be lost or reordered. */
import { expect, it } from "vitest"
import type { Part } from "../../../../src/durable/journal/Journal.ts"
import { PendingChange } from "../../../../src/durable/worker/owned/PendingChange.ts"

const row = (n: number, kind: Part["kind"]): Part => ({
  seq: 0,
  n,
  kind,
  state: "Pay",
  name: "",
  value: "",
  undo: false
})

const withUpdates = (n: number): PendingChange => {
  const pending = new PendingChange()
  pending.addHandled({
    taken: [n],
    replies: [row(n, "reply")],
    cells: { total: `${n}`, [`key ${n}`]: "1" },
    hasCall: false
  })
  pending.addRow(row(n, "work"))
  pending.addListRow(row(n, "list"))
  pending.settle({ seq: 0, n })
  return pending
}

it("a rejected write's updates come before those that arrived during the write, whose store values win", () => {
  expect(withUpdates(1).mergeWith(withUpdates(2))).toMatchObject({
    handled: {
      taken: [1, 2],
      replies: [{ n: 1 }, { n: 2 }],
      cells: { total: "2", "key 1": "1", "key 2": "1" },
      hasCall: false
    },
    rows: [{ n: 1 }, { n: 2 }],
    listRows: [{ n: 1 }, { n: 2 }],
    settled: [{ n: 1 }, { n: 2 }],
    needsCheckpoint: false
  })
})

it.each([0, 1])("the write after a rejected one has the checkpoint if either needed it (%i)", (index) => {
  const both = [withUpdates(1), withUpdates(2)] as const
  both[index]!.requireCheckpoint()
  both[index]!.addHandled({ taken: [], replies: [], cells: {}, hasCall: true })
  expect(both[0].mergeWith(both[1])).toMatchObject({ needsCheckpoint: true, handled: { hasCall: true } })
})

it("the records of final children are written again only after a write that the journal may reject", () => {
  const pending = withUpdates(1)
  pending.addFinalCalls({ "child a": "1" })
  pending.addFinalCalls({ "child b": "1" })
  expect(pending.after({ run: 1, seq: 0 })).toEqual(new PendingChange())

  const next = pending.after({ run: 1, seq: 0, isFinal: true })
  expect([next.finalCalls, next.rows]).toEqual([{ "child a": "1", "child b": "1" }, undefined])
  next.dropFinalCalls()
  expect(pending.mergeWith(next).finalCalls).toBeUndefined()
})
