/** Enforces a durable run's timeouts. They limit the work, so they leave out the time that it loses to the journal. */
import { Clock, Duration, Effect, Option } from "effect"
import type { JoinDecision } from "../../../core/engine/model/JoinDecision.ts"
import { CurrentTimedWork, TimedWork } from "../../journal/TimedWork.ts"
import { maxStallMillis, minRecheckMillis, type RunLocation, warnOfLongStall } from "./stalls.ts"

/** The checkpoint's copy of a timeout, which must expire when the timeout does. */
export interface StoredLimit {
  postpone(millis: number): void
  /** Makes sure that the copy has expired too. A timer can fire slightly early, and a long stall is not left out. */
  expire(): void
}

/** Like `Effect.timeoutOption`. */
export const workTimeout = <A, E, R>(
  run: RunLocation,
  effect: Effect.Effect<A, E, R>,
  duration: Duration.Duration,
  stored?: StoredLimit,
  joinDecision?: JoinDecision
): Effect.Effect<Option.Option<A>, E, R> =>
  raceWithExpiry(effect, duration, stored, joinDecision, (work, endsAt) => {
    work.onLoss = stored?.postpone
    const expire = (grantedMillis: number): Effect.Effect<void> => {
      const excessMillis = work.isWorking ? Math.max(0, work.stallMillis - maxStallMillis) : 0
      const lostMillis = work.measureLostMillis() - excessMillis
      // The second term only matters if the clock has been set back.
      const remainingMillis = Math.min(
        endsAt + lostMillis - work.clock.currentTimeMillisUnsafe(),
        lostMillis - grantedMillis
      )
      if (remainingMillis > 0) {
        const sleep = Effect.sleep(Math.max(remainingMillis, work.stallMillis > 0 ? minRecheckMillis : 0))
        return Effect.flatMap(sleep, () => expire(lostMillis))
      }
      return excessMillis > 0 ? warnOfLongStall(run) : Effect.void
    }
    return Effect.suspend(() => expire(0))
  })

/** Interrupts `effect` once `duration` has passed, and the Effect that `overtime` returns has ended too. */
export const raceWithExpiry = <A, E, R>(
  effect: Effect.Effect<A, E, R>,
  duration: Duration.Duration,
  stored: StoredLimit | undefined,
  joinDecision: JoinDecision | undefined,
  overtime: (work: TimedWork, endsAt: number) => Effect.Effect<void>
): Effect.Effect<Option.Option<A>, E, R> =>
  Effect.withFiber((fiber) => {
    const work = new TimedWork(fiber.getRef(Clock.Clock), fiber.getRef(CurrentTimedWork))
    const endsAt = work.clock.currentTimeMillisUnsafe() + Duration.toMillis(duration)
    const elapsed = Effect.andThen(Effect.sleep(duration), overtime(work, endsAt))
    const expiry = Effect.map(joinDecision ? Effect.andThen(elapsed, joinDecision.overtime) : elapsed, () => {
      // Interrupted work may still write, but that must not revive the stored timeout.
      work.onLoss = undefined
      stored?.expire()
      return Option.none()
    })
    return Effect.raceFirst(Effect.asSome(work.run(effect)), expiry)
  })
