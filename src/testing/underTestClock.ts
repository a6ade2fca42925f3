import { Clock, Context, Duration, Effect } from "effect"
import { TestClock } from "effect/testing"
import { hasFakeTimers, realSchedulerServices, realTimers } from "../core/base/realTimers.ts"

/**
 * Runs an Effect under its own `TestClock`. `TestClock.withLive` still gets real time, even if the test runner has
 * installed fake timers.
 */
export const underTestClock = <A, E, R>(effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> =>
  Clock.clockWith((outer) => {
    const tested = Effect.provide(effect, TestClock.layer({ warningDelay: "1 hour" }))
    return hasFakeTimers() ? Effect.provideContext(tested, realTimeServices(outer)) : tested
  })

/** The longest delay that `setTimeout` supports. */
const maxTimerMillis = 2 ** 31 - 1

const realTimeServices = (outer: Clock.Clock): Context.Context<never> => {
  const { clearTimeout, setTimeout } = realTimers()
  const sleep = (duration: Duration.Duration): Effect.Effect<void> =>
    Effect.callback((resume) => {
      const timer = setTimeout(() => resume(Effect.void), Math.min(Duration.toMillis(duration), maxTimerMillis))
      return Effect.sync(() => clearTimeout(timer))
    })
  return Context.add(realSchedulerServices(), Clock.Clock, Object.create(outer, { sleep: { value: sleep } }))
}
