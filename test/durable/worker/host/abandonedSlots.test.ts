/** An aborted function holds the slot of its own run only, and for at most 30 seconds. */
import { expect, it } from "vitest"
import { AbandonedFunctions } from "../../../../src/durable/worker/host/AbandonedFunctions.ts"

const run = { id: "o", workflow: "Order" }
const pending = new Promise(() => {})

it("a run waits neither for another run's function, nor for its own unless it was cancelled or has timed out", () => {
  const functions = new AbandonedFunctions(() => 0)
  for (const key of [1, 2, 3]) functions.add(key, "Pay", pending)
  functions.hold(2)
  const waits = (key: number, isCancelled: boolean) => functions.waitFor(key, run, isCancelled) !== undefined
  expect([waits(4, true), waits(1, false), waits(2, false), waits(3, true)]).toEqual([false, false, true, true])
})

it.each([
  [29_999, true],
  [30_000, false]
])("a function whose run has left this process is forgotten after 30 seconds (%i ms)", (millis, isKnown) => {
  let now = 0
  const functions = new AbandonedFunctions(() => now)
  functions.add(1, "Pay", pending)
  now = millis
  functions.add(2, "Pay", pending)
  expect(functions.waitFor(1, run, true) !== undefined).toBe(isKnown)
})
