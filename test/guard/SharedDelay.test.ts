/** Measuring the journal's delay in a guard's queue costs the same for each call, however many permits there are. */
import { expect, it } from "@effect/vitest"
import { Array, Clock, Effect, Fiber } from "effect"
import { TestClock } from "effect/testing"
import { offTheClock, TimedWork } from "../../src/durable/journal/TimedWork.ts"
import { SharedDelay } from "../../src/guard/SharedDelay.ts"

const start = <A>(effect: Effect.Effect<A>): Effect.Effect<Fiber.Fiber<A>> =>
  Effect.forkChild(effect, { startImmediately: true })

const newWork = Effect.map(Clock.Clock, (clock) => new TimedWork(clock, undefined))

const waitForEver = (delay: SharedDelay, work: TimedWork): Effect.Effect<never> =>
  delay.waitIn(work, () => Effect.never)

it.effect("calls that arrive together measure each holder of nested queues a fixed number of times", () =>
  Effect.gen(function* () {
    let measurements = 0
    class CountedWork extends TimedWork {
      override measureLostMillis(): number {
        measurements++
        return super.measureLostMillis()
      }
    }
    const clock = yield* Clock.Clock
    const [outer, inner, size] = [new SharedDelay(), new SharedDelay(), 30]
    const sized = (make: (work: TimedWork) => Effect.Effect<never>) =>
      Effect.forEach(Array.range(1, size), () => start(make(new CountedWork(clock, undefined))))
    yield* sized((work) => inner.hold(work, Effect.never))
    yield* sized((work) => outer.hold(work, waitForEver(inner, work)))
    yield* TestClock.adjust(1)
    measurements = 0
    yield* sized((work) => waitForEver(outer, work))
    expect(measurements).toBe(2 * size)
  })
)

it.effect("a wide queue loses all the time of its holders, even if they end between two measurements", () =>
  Effect.gen(function* () {
    const [delay, waiter] = [new SharedDelay(), yield* newWork]
    const hold = Effect.flatMap(newWork, (work) => delay.hold(work, offTheClock(Effect.sleep(1002))))
    yield* Effect.replicateEffect(start(hold), 500)
    yield* start(waitForEver(delay, waiter))
    yield* TestClock.adjust(1000)
    expect(waiter.measureLostMillis()).toBe(1000)
    yield* TestClock.adjust(1000)
    expect(waiter.measureLostMillis()).toBeGreaterThanOrEqual(1002)
    expect(waiter.measureLostMillis()).toBeLessThan(1020)
  })
)

it.effect("two queues whose holders wait for each other do not pass a delay back and forth", () =>
  Effect.gen(function* () {
    const [a, b, waiter] = [new SharedDelay(), new SharedDelay(), yield* newWork]
    const holdAndWait = (held: SharedDelay, awaited: SharedDelay) =>
      Effect.flatMap(newWork, (work) => start(held.hold(work, waitForEver(awaited, work))))
    yield* Effect.replicateEffect(Effect.andThen(holdAndWait(a, b), holdAndWait(b, a)), 5)
    yield* start(waitForEver(a, waiter))
    const stalled = yield* start(a.hold(yield* newWork, offTheClock(Effect.sleep(1000))))
    yield* TestClock.adjust(1000)
    yield* Fiber.join(stalled)
    const measureLater = Effect.map(TestClock.adjust(1000), () => waiter.measureLostMillis())
    const losses = yield* Effect.replicateEffect(measureLater, 10)
    expect(losses.at(-1)).toBe(losses[2])
  })
)
