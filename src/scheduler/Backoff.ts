/** Computes how long a job waits after consecutive failures, by advancing a schedule once per failure. */
import { Cause, Duration, Effect, Exit, Predicate, Schedule } from "effect"
import { logSafely } from "../core/base/BackgroundTask.ts"
import { log } from "../core/base/log.ts"
import { unknownOptionProblems } from "../core/base/unknownOptions.ts"
import { delayProblems, exponentialBackoff } from "../core/graph/delays.ts"

/** Exponential backoff, without writing a `Schedule`. */
export type Delays = {
  /** The delay after the first failure, zero or more. It doubles with each further failure. */
  readonly delay: Duration.Input
  /** The maximum delay, at least `delay`. Default: 300 times `delay`. */
  readonly maxDelay?: Duration.Input | undefined
}

type FailureSchedule = Schedule.Schedule<unknown, Cause.Cause<unknown>>

type ScheduleStep = Effect.Success<ReturnType<typeof Schedule.toStep<unknown, Cause.Cause<unknown>, never, never>>>

export const backoffProblems = (backoff: FailureSchedule | Delays | undefined): ReadonlyArray<string> => {
  if (backoff === undefined || Schedule.isSchedule(backoff)) return []
  if (!Predicate.isObject(backoff)) return ["`backoff` is not a Schedule: use `Schedule.exponential(...)`, say"]
  return [
    ...unknownOptionProblems(backoff, { delay: true, maxDelay: true }, "`backoff`"),
    ...(backoff.delay === undefined ? ["`backoff` has no `delay`: add it"] : delayProblems("`backoff`", backoff))
  ]
}

export class Backoff {
  private readonly schedule: FailureSchedule | undefined
  private readonly now: () => number
  private step: ScheduleStep | undefined
  private stepsTaken = 0
  private lastDelayMillis = 0

  constructor(backoff: FailureSchedule | Delays | undefined, now: () => number) {
    this.schedule =
      backoff === undefined || Schedule.isSchedule(backoff)
        ? backoff
        : exponentialBackoff(backoff.delay, backoff.maxDelay)
    this.now = now
  }

  /**
   * Returns the milliseconds to wait after the `n`th consecutive failure. Once the schedule ends or dies, its last
   * delay is reused.
   *
   * Earlier failures may have happened in another process. To catch up, the schedule is advanced once for each of those
   * failures, with an empty `Cause`.
   */
  delayAfter(n: number, failure: Cause.Cause<unknown>): Effect.Effect<number> {
    return Effect.gen({ self: this }, function* () {
      if (this.stepsTaken >= n) {
        this.step = undefined
        this.stepsTaken = 0
        this.lastDelayMillis = 0
      }
      while (this.stepsTaken < n - 1) yield* this.advance(Cause.empty)
      return yield* this.advance(failure)
    })
  }

  private advance(failure: Cause.Cause<unknown>): Effect.Effect<number> {
    const { schedule } = this
    this.stepsTaken++
    if (schedule === undefined) return Effect.succeed(0)
    const stepping = Effect.gen({ self: this }, function* () {
      this.step ??= yield* Schedule.toStep(schedule)
      const [, delay] = yield* this.step(this.now(), failure)
      this.lastDelayMillis = Duration.toMillis(delay)
    })
    return Effect.exit(stepping).pipe(
      Effect.tap((exit) =>
        Exit.isFailure(exit) && Cause.hasDies(exit.cause)
          ? logSafely(log("Error", "The schedule in `backoff` failed. The job uses its last delay again", exit.cause))
          : Effect.void
      ),
      Effect.map(() => this.lastDelayMillis)
    )
  }
}
