/** Which of a state's delays and time limits a restart finds. */
import { expect, it } from "vitest"
import { workLayer } from "../../../../src/core/engine/model/waiting.ts"
import { parseCheckpoint, startLayer } from "../../../../src/durable/journal/checkpointData.ts"
import { RestartCheckpoint } from "../../../../src/durable/worker/owned/RestartCheckpoint.ts"

const stored = (limits: Record<number, number>) => new RestartCheckpoint({ ...parseCheckpoint(undefined), limits })

/** The state's delay, its own deadline and its inner timeout end at the same time. */
const own = { [startLayer]: 100, [workLayer]: 100 }
const all = { ...own, 1: 100, 2: 500 }

it("an expired timeout is stored once, with the policy that it belongs to", () => {
  const restart = stored({ 2: 500 })
  expect([restart.saveTimeout(1, 100, { timeout: 1 }), restart.saveTimeout(1, 100, { other: 1 })]).toEqual([
    true,
    false
  ])
  expect(restart.data).toMatchObject({ limits: { 1: 100, 2: 500 }, layers: { timeout: 1 } })
})

it("moving a timeout moves no delay or deadline that happens to end at the same time", () => {
  const restart = stored(all)
  restart.moveTimeout(100, 130)
  expect(restart.data.limits).toEqual({ ...all, 1: 130 })
})

it("erasing a timeout keeps everything else, and needs a write only if that timeout was stored", () => {
  const restart = stored(all)
  expect([restart.eraseTimeout(100), restart.eraseTimeout(100)]).toEqual([true, false])
  expect(restart.data.limits).toEqual({ ...own, 2: 500 })
})

it("a new attempt loses the last attempt's timeout, but not the one around the retry", () => {
  const [restart, running] = [stored(all), new Set([500])]
  expect([restart.eraseLimitsOfAttempt(running), restart.eraseLimitsOfAttempt(running)]).toEqual([true, false])
  expect(restart.data.limits).toEqual({ ...own, 2: 500 })
})

it.each([
  ["moves the state's stored delay", all, 40, { ...all, [startLayer]: 40 }],
  ["leaves the state's delay alone if only branches were waiting", all, undefined, all],
  ["adds no delay if none was stored", { 2: 500 }, 40, { 2: 500 }]
])("an operator who ends the delays %s", (_, before, attemptAt, after) => {
  const restart = stored(before)
  restart.endDelays([], attemptAt)
  expect(restart.data.limits).toEqual(after)
})
