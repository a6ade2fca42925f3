/** Deleting a run's descendants must spare the runs that are still needed, and those that only resemble a descendant. */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { TestClock } from "effect/testing"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { deleteRuns } from "../../../src/durable/client/deleteRuns.ts"
import type { Journal, Part } from "../../../src/durable/journal/Journal.ts"

interface Fields {
  readonly origin?: string
  readonly caller?: number
  readonly since?: number
  readonly status?: "cancelled" | "done" | "failed"
  readonly parts?: ReadonlyArray<Part>
}

const addEndedRun = Effect.fnUntraced(function* (
  journal: Journal,
  id: string,
  { caller, origin, parts, since = 0, status = "failed" }: Fields = {}
) {
  const { key } = yield* journal.create({
    ...{ workflow: "Order", version: 1, id, origin, caller, input: "null", place: "Pay", payload: "null", tags: {} },
    ...{ startedAt: 0, wakeAt: 0, deadline: undefined, compensationTimeout: undefined, queue: undefined },
    ...{ priority: 3, trace: undefined }
  })
  const standing = { status, since, wakeAt: undefined, waitsFor: [], notes: undefined, reason: "[]" } as const
  yield* journal.revise({ run: key, seq: 0, parts, standing }, ["running"])
  return (yield* journal.find("Order", id))!
})

const listIds = (journal: Journal) => Effect.map(journal.list({}, undefined, 10), (runs) => runs.map(({ id }) => id))

it.effect("a descendant remains if it has steps to undo or ended too recently", () =>
  Effect.gen(function* () {
    const journal = make(new MemoryDatabase())
    yield* TestClock.adjust(10)
    const parts = [{ seq: 0, n: 0, state: "Pay", kind: "target", name: "Paid", value: "null", undo: true }] as const
    const root = yield* addEndedRun(journal, "o", { origin: "o/x" })
    yield* addEndedRun(journal, "o/x/0/1", { caller: root.key, parts })
    yield* addEndedRun(journal, "o/x/1", { since: 7 })
    yield* addEndedRun(journal, "o/x/2")
    const { leftBehind } = yield* deleteRuns(journal, [root], { descendantsEndedBefore: 5 })
    expect(leftBehind.map(({ why }) => why)).toEqual(["it ended too recently", "it has steps to undo"])
    expect(yield* listIds(journal)).toEqual(["o/x/1", "o/x/0/1"])
  })
)

it.effect("a run without an origin takes along only the runs that it called, including a selected grandchild", () =>
  Effect.gen(function* () {
    const journal = make(new MemoryDatabase())
    const root = yield* addEndedRun(journal, "o")
    const child = yield* addEndedRun(journal, "o/0/1", { caller: root.key })
    const grandchild = yield* addEndedRun(journal, "o/0/1/0/1", { caller: child.key })
    yield* addEndedRun(journal, "o/2")
    const result = yield* deleteRuns(journal, [grandchild, root], { descendantsEndedBefore: 1 })
    expect([result.deleted.length, result.kept, result.leftBehind]).toEqual([3, [], []])
    expect(yield* listIds(journal)).toEqual(["o/2"])
  })
)

it.effect.each([
  { status: "failed", called: "abc", isKept: true },
  { status: "cancelled", called: "abc", isKept: true },
  { status: "cancelled", called: "ac", isKept: true },
  { status: "cancelled", called: "bc", isKept: true },
  { status: "cancelled", called: "c", isKept: false }
] as const)(
  "a $status parent remains with its children only if it has yet to undo one of them (calls to undo: $called)",
  ({ called, isKept, status }) =>
    Effect.gen(function* () {
      const journal = make(new MemoryDatabase())
      const step = { seq: 0, n: 0, state: "Pay", kind: "target", name: "Paid", value: "null", undo: true } as const
      const call = { ...step, kind: "run", value: '"Order"' } as const
      const calls = [...called].map((name, n) => ({ ...call, n, name: `o/x/0/1.${name}` }))
      const root = yield* addEndedRun(journal, "o", { origin: "o/x", parts: calls, status })
      const child = { caller: root.key, parts: [step] }
      if (called.includes("a")) yield* addEndedRun(journal, "o/x/0/1.a", { ...child, status: "cancelled" })
      yield* addEndedRun(journal, "o/x/0/1.b", { ...child, status: "done" })
      // One child has nothing to undo, and the steps of another have become permanent.
      yield* addEndedRun(journal, "o/x/0/1.c", { caller: root.key, status: "cancelled" })
      yield* addEndedRun(journal, "o/x/0/1.d", { ...child, status: "done" })
      const all = yield* listIds(journal)
      for (const isDry of [true, false]) {
        const { kept } = yield* deleteRuns(journal, [root], { isDry, ignoresRate: true, descendantsEndedBefore: 1 })
        expect(kept.map(({ why }) => why)).toEqual(isKept ? ["it has steps to undo"] : [])
      }
      expect(yield* listIds(journal)).toEqual(isKept ? all : [])
    })
)
