/** Delays of a job after failures: one step of a schedule for each failure in a row. */
import { Cause, Duration, Effect, Exit, Schedule } from "effect"

type Failures = Schedule.Schedule<unknown, Cause.Cause<unknown>>

type ScheduleStep = Effect.Success<ReturnType<typeof Schedule.toStep<unknown, Cause.Cause<unknown>, never, never>>>

export class Backoff {
  private readonly schedule: Failures | undefined
  private readonly now: () => number
  private step: ScheduleStep | undefined
  /** Number of steps taken. */
  private steps = 0
  private delay = 0

  constructor(schedule: Failures | undefined, now: () => number) {
    this.schedule = schedule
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
