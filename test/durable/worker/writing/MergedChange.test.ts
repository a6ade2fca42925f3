import { expect, it } from "vitest"
import type { Change, Part } from "../../../../src/durable/journal/Journal.ts"
import { statusRecord } from "../../../../src/durable/worker/owned/nextStatus.ts"
import { MergedChange } from "../../../../src/durable/worker/writing/MergedChange.ts"

const row = (n: number, value = "1"): Part => ({
  seq: 0,
  n,
  state: "Pay",
  kind: "branch",
  name: "a",
  value,
  undo: true
})

const running = statusRecord("running", 0, {})

const afterFirst = (first: Partial<Change>, second: Partial<Change>) => {
  const merged = new MergedChange()
  merged.tryAdd({ run: 1, seq: 0, ...first })
  return merged.tryAdd({ run: 1, seq: 0, ...second }) && merged.change
}

it("a merged change has the rows and messages of both changes, and the later value of each entry", () => {
  const first = { cells: { a: "1", b: "1" }, parts: [row(0)], taken: [4] }
  const second = { cells: { b: null }, parts: [row(1)], settled: [{ seq: 0, n: 0 }], taken: [5], used: [6] }
  expect(afterFirst(first, second)).toEqual({
    run: 1,
    seq: 0,
    cells: { a: "1", b: null },
    parts: [row(0), row(1)],
    settled: [{ seq: 0, n: 0 }],
    taken: [4, 5],
    used: [6]
  })
})

it.each<[string, Partial<Change>, Partial<Change>]>([
  ["writes a deleted row again", { settled: [{ seq: 0, n: 0 }] }, { parts: [row(0)] }],
  ["belongs to another visit", {}, { seq: 1 }],
  ["may be rejected because of a cancellation", {}, { isFinal: true }],
  ["has a status", {}, { standing: running }],
  [
    "follows an append to a list",
    { appended: { list: { n: 2, stamp: "s", items: "[1]" } } },
    { cells: { list: "[]" } }
  ],
  ["would make the request too large", { parts: [row(0, "x".repeat(2 ** 21))] }, { parts: [row(1)] }]
])("a change is not merged if it %s", (_, first, second) => {
  expect(afterFirst(first, second)).toBe(false)
})
