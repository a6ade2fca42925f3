/**
 * An in-memory store for rate limits that needs no scope, and still forgets expired keys.
 *
 * Effect's store sweeps in a fiber that sleeps between passes. `Guard.layer` is usually called at import, where
 * Cloudflare forbids timers, and nothing would ever stop that timer. So the fiber gets a clock without timers, which the
 * calls of the limiter advance to their own time.
 */
import { Clock, Context, Duration, Effect, Layer, Scope } from "effect"
import { RateLimiter } from "effect/persistence"

export const makeRateLimitStore = (): RateLimiter.RateLimiterStore["Service"] => {
  const { advance, clock } = makeManualClock()
  // The scope holds only the sleeping fiber, which is garbage-collected together with the store.
  const building = Layer.buildWithScope(RateLimiter.layerStoreMemory, Scope.makeUnsafe())
  const services = Effect.runSync(Effect.provideService(building, Clock.Clock, clock))
  const store = Context.get(services, RateLimiter.RateLimiterStore)
  const afterSweep = <A, E>(call: Effect.Effect<A, E>): Effect.Effect<A, E> =>
    Effect.clockWith((callerClock) => {
      advance(callerClock.currentTimeMillisUnsafe())
      return call
    })
  return {
    ...store,
    fixedWindow: (options) => afterSweep(store.fixedWindow(options)),
    tokenBucket: (options) => afterSweep(store.tokenBucket(options)),
    adaptiveConsume: (options) => afterSweep(store.adaptiveConsume(options))
  }
}

/** A clock for a single fiber. */
const makeManualClock = (): { readonly clock: Clock.Clock; advance(now: number): void } => {
  let currentMillis = 0
  let sleeper: { readonly since: number; readonly millis: number; wake(): void } | undefined
  const overrides: Partial<Clock.Clock> = {
    currentTimeMillisUnsafe: () => currentMillis,
    currentTimeMillis: Effect.sync(() => currentMillis),
    sleep: (duration) =>
      Effect.callback((resume) => {
        sleeper = { since: currentMillis, millis: Duration.toMillis(duration), wake: () => resume(Effect.void) }
      })
  }
  const advance = (now: number): void => {
    currentMillis = now
    // Time goes backwards if the next test brings its own clock.
    if (sleeper === undefined || Math.abs(now - sleeper.since) < sleeper.millis) return
    const { wake } = sleeper
    sleeper = undefined
    wake()
  }
  return { clock: Object.assign(Object.create(Clock.Clock.defaultValue()), overrides), advance }
}
