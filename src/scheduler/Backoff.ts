/** Delays of a job after failures: one step of a schedule for each failure in a row. */
import { Cause, Duration, Effect, Exit, Predicate, Schedule } from "effect"
import { delayProblems, exponentialBackoff } from "../core/graph/delays.ts"

/** Delays that need no `Schedule`. */
export type Delays = {
  /** Delay after the first failure, zero or more. Each further delay is twice as long. */
  readonly delay: Duration.Input
  /** Longest delay, at least `delay`. Default: no limit. */
  readonly maxDelay?: Duration.Input | undefined
}

type Failures = Schedule.Schedule<unknown, Cause.Cause<unknown>>

type ScheduleStep = Effect.Success<ReturnType<typeof Schedule.toStep<unknown, Cause.Cause<unknown>, never, never>>>

export const backoffProblems = (backoff: Failures | Delays | undefined): ReadonlyArray<string> => {
  if (backoff === undefined || Schedule.isSchedule(backoff)) return []
  if (!Predicate.isObject(backoff)) return ["`backoff` is not a Schedule: use `Schedule.exponential(...)`, say"]
  return backoff.delay === undefined ? ["`backoff` has no `delay`: add it"] : delayProblems("`backoff`", backoff)
}

export class Backoff {
  private readonly schedule: Failures | undefined
  private readonly now: () => number
  private step: ScheduleStep | undefined
  /** Number of steps taken. */
  private steps = 0
  private delay = 0

  constructor(backoff: Failures | Delays | undefined, now: () => number) {
    this.schedule =
      backoff === undefined || Schedule.isSchedule(backoff)
        ? backoff
        : exponentialBackoff(backoff.delay, backoff.maxDelay)
    this.now = now
  }

  /**
   * Returns the delay after the `n`th failure in a row, in milliseconds. When the schedule has ended or died, its last delay stays. For a
   * failure that only another process has seen, the schedule gets an empty cause.
   */
  after(n: number, failure: Cause.Cause<unknown>): Effect.Effect<number> {
    return Effect.gen({ self: this }, function* () {
      if (this.steps >= n) {
        this.step = undefined
        this.steps = 0
        this.delay = 0
      }
      while (this.steps < n - 1) yield* this.next(Cause.empty)
      return yield* this.next(failure)
    })
  }

  private next(failure: Cause.Cause<unknown>): Effect.Effect<number> {
    const { schedule } = this
    this.steps++
    if (schedule === undefined) return Effect.succeed(0)
    const stepping = Effect.gen({ self: this }, function* () {
      this.step ??= yield* Schedule.toStep(schedule)
      const [, delay] = yield* this.step(this.now(), failure)
      this.delay = Duration.toMillis(delay)
    })
    return Effect.exit(stepping).pipe(
      Effect.tap((exit) =>
        Exit.isFailure(exit) && Cause.hasDies(exit.cause)
          ? Effect.logError("The schedule in `backoff` failed. The job uses its last delay again", exit.cause)
          : Effect.void
      ),
      Effect.map(() => this.delay)
    )
  }
}
