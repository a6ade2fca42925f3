/** Virtual time: a test clock that knows which timer is due next. It lets time pass until a run has ended. */
import { type Clock, Duration, Effect, type Fiber } from "effect"
import type { TestClock } from "effect/testing"

/** Reason why time stopped: the run ended, no timer is left, or virtual time reached its limit. */
export type Reached = "end" | "standstill" | "limit"

/** Largest virtual time, and the real time to wait for a run that has no timer. */
export interface Until {
  readonly limit: number
  readonly patience: () => Duration.Duration
  /** Open Promises of the run. Time does not pass before they have settled, or `forPromises` is over. */
  readonly promises: Set<object>
  readonly forPromises: Duration.Duration
}

export class VirtualTime {
  readonly clock: Clock.Clock
  private readonly inner: TestClock.TestClock
  private readonly due = new Set<{ readonly time: number }>()
  private changes = 0

  constructor(inner: TestClock.TestClock) {
    this.inner = inner
    this.clock = { ...inner, sleep: (duration) => this.sleep(duration) }
  }

  now(): number {
    return this.inner.currentTimeMillisUnsafe()
  }

  /** Records that a run continues without the clock. */
  stir(): void {
    this.changes++
  }

  /** Sets the time, and waits until all fibers that can continue have done so. */
  set(time: number): Effect.Effect<void> {
    return this.inner.setTime(time)
  }

  /** Lets time pass, from one timer to the next. */
  pass(run: Fiber.Fiber<unknown, unknown>, { forPromises, limit, patience, promises }: Until): Effect.Effect<Reached> {
    return Effect.gen({ self: this }, function* () {
      while (run.pollUnsafe() === undefined) {
        if (promises.size > 0) {
          if (!(yield* this.stirs(run, forPromises, () => promises.size === 0))) promises.clear()
          // The fibers that a Promise has continued may start the next one.
          yield* this.set(this.now())
          continue
        }
        const next = [...this.due].reduce((next, { time }) => Math.min(next, time), Number.POSITIVE_INFINITY)
        if (next === Number.POSITIVE_INFINITY) {
          if (!(yield* this.stirs(run, patience()))) return "standstill"
        } else if (next <= limit) {
          yield* this.set(next)
        } else {
          yield* this.set(limit)
          return run.pollUnsafe() === undefined ? "limit" : "end"
        }
      }
      return "end"
    })
  }

  /** Returns whether a run without a timer continues within a limit of real time. Its work may need real time. */
  private stirs(
    run: Fiber.Fiber<unknown, unknown>,
    patience: Duration.Duration,
    isOver = () => false
  ): Effect.Effect<boolean> {
    const { changes, inner } = this
    const hasStirred = () => isOver() || this.changes !== changes || run.pollUnsafe() !== undefined
    return Effect.gen(function* () {
      while (!hasStirred()) yield* Effect.sleep(1)
      return true
    }).pipe(Effect.timeoutOrElse({ duration: patience, orElse: () => Effect.sync(hasStirred) }), inner.withLive)
  }

  private sleep(duration: Duration.Duration): Effect.Effect<void> {
    const { due, inner } = this
    const millis = Duration.toMillis(duration)
    if (!(millis > 0)) return inner.sleep(duration)
    return Effect.acquireUseRelease(
      Effect.sync(() => {
        const entry = { time: inner.currentTimeMillisUnsafe() + millis }
        due.add(entry)
        this.stir()
        return entry
      }),
      () => inner.sleep(duration),
      (entry) =>
        Effect.sync(() => {
          due.delete(entry)
          this.stir()
        })
    )
  }
}
