/** With `onExceeded: "delay"`, only the calls that start count against a rate limit, and every waiting call gets a turn. */
import { describe, expect, it } from "@effect/vitest"
import { Array, Clock, Effect, Exit, Layer } from "effect"
import { RateLimiter } from "effect/persistence"
import { TestClock } from "effect/testing"
import * as Guard from "sluice/guard"
import { peakOf } from "../support/rates.ts"
import { valueOf } from "../support/runs.ts"

const together = { concurrency: "unbounded" } as const

type Store = RateLimiter.RateLimiterStore["Service"]

/** A process's own limiter, whose calls to the shared store pass through `send`. */
const limiterWith = (
  store: Store,
  send: <A>(call: Effect.Effect<A, RateLimiter.RateLimiterError>) => Effect.Effect<A, RateLimiter.RateLimiterError>
) =>
  Effect.map(
    Effect.provideService(RateLimiter.make, RateLimiter.RateLimiterStore, {
      ...store,
      fixedWindow: (options) => send(store.fixedWindow(options)),
      tokenBucket: (options) => send(store.tokenBucket(options))
    }),
    (limiter) => Effect.provideService(RateLimiter.RateLimiter, limiter)
  )

const atDistance = (store: Store, millis: number) =>
  limiterWith(store, (call) => Effect.tap(Effect.delay(call, millis), Effect.sleep(millis)))

const withStore = <A, E>(test: (store: Store) => Effect.Effect<A, E>) =>
  Effect.provide(RateLimiter.RateLimiterStore.use(test), Layer.fresh(RateLimiter.layerStoreMemory))

describe.each(["fixed-window", "token-bucket"] as const)("a %s limiter", (algorithm) => {
  /** Returns the time at which the call started. */
  const call = (limit: number, tokens = 1) =>
    Guard.rateLimiter({ key: "bank", limit, tokens, window: 1000, algorithm, onExceeded: "delay" })(
      Clock.currentTimeMillis
    )

  it.effect("does not delay a call for the thousand before it that have given up", () =>
    Effect.gen(function* () {
      const burst = Array.replicate(Effect.option(Effect.timeout(call(1), 2500)), 1000)
      const [, behind, later] = yield* valueOf(
        Effect.all([Effect.all(burst, together), Effect.delay(call(1), 1), Effect.delay(call(1), 3500)], together)
      )
      expect([behind, later]).toEqual([3000, 4000])
    }).pipe(Effect.provide(Guard.layer()))
  )

  it.effect("admits a call in each window, although every process ends before the window does", () =>
    withStore(
      Effect.fnUntraced(function* (store) {
        const starts: Array<number> = []
        const process = Effect.flatMap(
          limiterWith(store, (request) => request),
          (provide) =>
            provide(
              Effect.all(
                Array.replicate(
                  Effect.map(call(1), (at) => starts.push(at)),
                  3
                ),
                together
              )
            )
        )
        yield* valueOf(Effect.replicateEffect(Effect.timeoutOption(process, 300), 12))
        expect(starts).toEqual([0, 1000, 2000, 3000])
      })
    )
  )

  it.effect("starts calls in their order of arrival, although each is given the Layer separately", () =>
    Effect.gen(function* () {
      const guards = Guard.layer()
      const calls = [2, 1, 2, 1, 1, 2].map((tokens, index) => Effect.delay(call(2, tokens), index))
      const starts = yield* valueOf(Effect.forEach(calls, (one) => Effect.provide(one, guards), together))
      expect(starts).toEqual(
        algorithm === "fixed-window" ? [0, 1000, 2000, 3000, 3000, 4000] : [0, 500, 1500, 2000, 2500, 3500]
      )
    })
  )

  it.effect("keeps the order of calls that arrive while the store has not answered the earlier ones", () =>
    withStore(
      Effect.fnUntraced(function* (store) {
        const provide = yield* atDistance(store, 20)
        const calls = [0, 990, 1005].map((millis) => Effect.delay(call(1), millis))
        const starts = yield* valueOf(provide(Effect.all(calls, together)))
        expect(starts.map((at) => Math.floor(at / 1000))).toEqual([0, 1, 2])
      })
    )
  )

  it.effect("starts a call that takes more tokens than a window has, and makes the next one wait for the rest", () =>
    Effect.gen(function* () {
      const starts = yield* valueOf(Effect.all([call(2), call(2, 4), call(2, 2)], together))
      expect(starts).toEqual(algorithm === "fixed-window" ? [0, 1000, 3000] : [0, 500, 2500])
    }).pipe(Effect.provide(Guard.layer()))
  )

  it.effect("does not delay a call for the oversize ones before it that have given up", () =>
    Effect.gen(function* () {
      const burst = Array.replicate(Effect.option(Effect.timeout(call(2, 4), 500)), 20)
      const [, later] = yield* valueOf(
        Effect.all([Effect.all(burst, together), Effect.delay(call(2, 2), 1000)], together)
      )
      expect(later).toBe(2000)
    }).pipe(Effect.provide(Guard.layer()))
  )

  it.effect("keeps starting oversize calls although most of them give up", () =>
    Effect.gen(function* () {
      const calls = Array.makeBy(50, (index) => Effect.delay(Effect.timeoutOption(call(2, 4), 450), index * 200))
      expect(Array.getSomes(yield* valueOf(Effect.all(calls, together)))).toEqual([0, 2000, 4000, 6000, 8000, 10_000])
    }).pipe(Effect.provide(Guard.layer()))
  )

  it.effect("starts a small call as soon as the large one before it gives up", () =>
    Effect.gen(function* () {
      yield* call(10, 9)
      const large = Effect.option(Effect.timeout(call(10, 10), 50))
      const [, small] = yield* valueOf(Effect.all([large, Effect.delay(call(10), 1)], together))
      expect(small).toBe(50)
    }).pipe(Effect.provide(Guard.layer()))
  )

  it.effect("starts a small call at once if the large one gives up while the store is answering", () =>
    withStore(
      Effect.fnUntraced(function* (store) {
        const provide = yield* atDistance(store, 20)
        const large = Effect.option(Effect.timeout(call(10, 10), 10))
        const calls = Effect.andThen(call(10, 9), Effect.all([large, Effect.delay(call(10), 1)], together))
        const [, small] = yield* valueOf(provide(calls))
        expect(small).toBe(120)
      })
    )
  )

  it.effect("reaches a limit that is higher than one call for each trip to the store", () =>
    withStore(
      Effect.fnUntraced(function* (store) {
        const provide = yield* atDistance(store, 5)
        const starts = yield* valueOf(provide(Effect.all(Array.replicate(call(500), 2000), together)))
        expect(Math.max(...starts)).toBeGreaterThanOrEqual(3000)
        expect(Math.max(...starts)).toBeLessThan(3100)
      })
    )
  )

  it.effect("gives a distant process its turn while a near one is always waiting, and stays within the limit", () =>
    withStore(
      Effect.fnUntraced(function* (store) {
        const [near, far] = [yield* atDistance(store, 1), yield* atDistance(store, 20)]
        const backlog = near(Effect.all(Array.replicate(call(1), 30), together))
        const [starts, distant] = yield* valueOf(Effect.all([backlog, Effect.delay(far(call(1)), 100)], together))
        expect(distant).toBeLessThan(4000)
        expect(peakOf([...starts, distant], 950)).toBe(1)
      })
    )
  )

  it.effect("fails only the calls whose turn falls into an outage of the store", () =>
    withStore(
      Effect.fnUntraced(function* (store) {
        const down = new RateLimiter.RateLimiterError({
          reason: new RateLimiter.RateLimitStoreError({ message: "down" })
        })
        const provide = yield* limiterWith(store, (request) =>
          Effect.flatMap(Clock.currentTimeMillis, (now) => (now > 500 && now < 1500 ? Effect.fail(down) : request))
        )
        const exits = yield* valueOf(provide(Effect.all(Array.replicate(Effect.exit(call(1)), 4), together)))
        expect(exits).toEqual([Exit.succeed(0), Exit.fail(down), Exit.succeed(2000), Exit.succeed(3000)])
      })
    )
  )

  it.effect("does not queue a call behind one whose clock has stopped", () =>
    Effect.gen(function* () {
      const abandoned = Effect.andThen(call(1), call(1))
      yield* Effect.forkChild(Effect.provideService(abandoned, Clock.Clock, yield* TestClock.make()), {
        startImmediately: true
      })
      expect(yield* valueOf(call(1))).toBe(1000)
    }).pipe(Effect.provide(Guard.layer()))
  )
})

it.effect("a token bucket gives a process its turn although another's clock is ahead", () =>
  withStore(
    Effect.fnUntraced(function* (store) {
      const clock = yield* Clock.Clock
      const ahead: Clock.Clock = { ...clock, currentTimeMillisUnsafe: () => clock.currentTimeMillisUnsafe() + 50 }
      const call = Guard.rateLimiter({
        key: "bank",
        limit: 1,
        window: 1000,
        algorithm: "token-bucket",
        onExceeded: "delay"
      })(Clock.currentTimeMillis)
      const fast = yield* limiterWith(store, (request) => Effect.provideService(request, Clock.Clock, ahead))
      const slow = yield* limiterWith(store, (request) => request)
      const backlog = fast(Effect.all(Array.replicate(call, 30), together))
      const [starts, late] = yield* valueOf(Effect.all([backlog, Effect.delay(slow(call), 100)], together))
      expect(late).toBeLessThan(3000)
      expect(peakOf([...starts, late], 900)).toBe(1)
    })
  )
)
