/** A snapshot's `events` keep their identity exactly while the run emits payloads with the same content. */
import { DateTime, Duration } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { KeptEventsView } from "../../../../src/core/builder/snapshots/KeptEventsView.ts"

const isChange = (earlier: unknown, later: unknown): boolean => {
  const view = new KeptEventsView()
  view.set("Preview", earlier)
  const shown = view.current
  view.set("Preview", later)
  return view.current !== shown
}

/** Each function builds a new value, whose content depends on `n`. */
const leaves: ReadonlyArray<(n: number) => unknown> = [
  (n) => n,
  (n) => (n === 0 ? null : undefined),
  (n) => new Date(n),
  (n) => Uint8Array.of(7, n),
  (n) => Duration.millis(n + 1),
  (n) => DateTime.makeUnsafe(n),
  (n) => DateTime.makeZonedUnsafe(0, { timeZone: zones[n]! }),
  (n) => (n === 0 ? [1] : new Set([1])),
  (n) => ({ [`key ${n}`]: 1 })
]

const zones = [0, 3_600_000].map(DateTime.zoneMakeOffset)

const containers: ReadonlyArray<(inner: unknown) => unknown> = [
  (inner) => [0, inner],
  (inner) => ({ inner, last: 0 }),
  (inner) => Object.assign(Object.create(null), { inner }),
  (inner) => new Set([inner]),
  (inner) => new Map([["key", inner]]),
  (inner) => new Map([[inner, "value"]])
]

it("a payload is a change exactly if something in it differs, however deeply that is nested", async () => {
  const path = fc.array(fc.constantFrom(...containers), { maxLength: 3 })
  await fc.assert(
    fc.property(path, (path) => {
      for (const leaf of leaves) {
        const build = (n: number) => path.reduce((inner, wrap) => wrap(inner), leaf(n))
        expect([isChange(build(0), build(0)), isChange(build(0), build(1))], String(leaf)).toEqual([false, true])
      }
    })
  )
})

it("a payload with more than 1,000 values always counts as a change, and the rest of it is not read", () => {
  // A list counts as two values, besides its items.
  const list = (length: number) => Array(length).fill(0)
  expect([998, 999].map((length) => isChange(list(length), list(length)))).toEqual([false, true])

  let reads = 0
  const countReads = () => Object.defineProperty({}, "id", { enumerable: true, get: () => reads++ })
  const nested = (depth: number): unknown => (depth === 0 ? countReads() : [nested(depth - 1)])
  expect([isChange(0, [list(1000), countReads()]), isChange(0, nested(1000))]).toEqual([true, true])
  // The limit is reached at an object's start in one list, and at its end in the other.
  for (const start of [[], [0]]) {
    const objects = [...start, ...Array.from({ length: 1000 }, () => ({}))]
    expect(isChange(0, Object.defineProperty(objects, 999, { get: () => reads++ }))).toBe(true)
  }
  expect(reads).toBe(0)
})

it("an event keeps its payload when another event is emitted", () => {
  const view = new KeptEventsView()
  view.set("Progress", 1)
  expect(view.current).toEqual({ Progress: 1 })
  view.set("Preview", "a")
  expect(view.current).toEqual({ Progress: 1, Preview: "a" })
})
