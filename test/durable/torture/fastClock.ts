/**
 * A clock on which a second passes in a few milliseconds, so that runs can wait for hours. All processes agree on its
 * time.
 */
import { Clock, Duration, Effect } from "effect"

/** A clock that runs `factor` times as fast as the system clock. */
export const fastClock = (factor: number) => {
  const millis = () => Date.now() * factor
  const nanos = () => process.hrtime.bigint() * BigInt(factor)
  return Effect.map(
    Clock.Clock,
    (clock): Clock.Clock => ({
      currentTimeMillisUnsafe: millis,
      currentTimeMillis: Effect.sync(millis),
      currentTimeNanosUnsafe: nanos,
      currentTimeNanos: Effect.sync(nanos),
      monotonicTimeNanosUnsafe: nanos,
      monotonicTimeNanos: Effect.sync(nanos),
      sleep: (duration) => clock.sleep(Duration.millis(Duration.toMillis(duration) / factor))
    })
  )
}
