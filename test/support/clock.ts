/**
 * Simulates a machine that is suspended, or whose system time is changed, so that the wall clock and the timers
 * disagree.
 */
import { type Clock, Effect } from "effect"
import { TestClock } from "effect/testing"

/**
 * Provides a clock based on the test clock. `sleep` shifts its time forward or back by some minutes, without advancing
 * its timers.
 */
export const sleepyClock = Effect.gen(function* () {
  // `adjust` is removed, because a clock that has it counts as a test clock, whose time always agrees with its timers.
  const { adjust: _, ...test } = yield* TestClock.testClockWith(Effect.succeed)
  let slept = 0
  const now = () => test.currentTimeMillisUnsafe() + slept
  const nanos = () => test.currentTimeNanosUnsafe() + BigInt(slept) * 1_000_000n
  let timers = 0
  const clock: Clock.Clock = {
    ...test,
    currentTimeMillisUnsafe: now,
    currentTimeMillis: Effect.sync(now),
    currentTimeNanosUnsafe: nanos,
    currentTimeNanos: Effect.sync(nanos),
    sleep: (duration) =>
      Effect.suspend(() => {
        timers++
        return test.sleep(duration)
      })
  }
  const sleep = (minutes: number) =>
    Effect.sync(() => {
      slept += minutes * 60_000
    })
  return { clock, sleep, timers: () => timers }
})
