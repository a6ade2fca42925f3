/**
 * Keeps background work alive. Nobody joins the fiber of a poller or a schedule, so a single exception from user code,
 * such as a codec, would otherwise end it for good and without a trace.
 */
import { Cause, Effect, type Fiber, type Latch, type Scope } from "effect"
import { log } from "./log.ts"
import { dieOnSelfInterruption } from "./selfInterruption.ts"

const minRestartDelayMillis = 100

export const maxRestartDelayMillis = 5000

const logIntervalMillis = 60_000

/** The logger is user code too. If it throws, there is nowhere left to report that. */
export const logSafely = (logging: Effect.Effect<void>): Effect.Effect<void> =>
  Effect.catchDefect(logging, () => Effect.void)

/** Any number of fibers may run the same task. Together, they log at most once a minute. */
export class BackgroundTask {
  private readonly purpose: string
  private readonly stopped: Latch.Latch | undefined
  private lastLoggedAt = Number.NEGATIVE_INFINITY

  /**
   * `purpose` completes the sentence "Sluice could not …". Pass `stopped` for work that a shutdown does not interrupt.
   * Once it is open, a defect ends that work.
   */
  constructor(purpose: string, stopped?: Latch.Latch) {
    this.purpose = purpose
    this.stopped = stopped
  }

  /** Runs `work` in a new fiber, until it succeeds or the scope closes. */
  start<A, R>(
    work: Effect.Effect<A, never, R>,
    options?: { readonly startImmediately: boolean }
  ): Effect.Effect<Fiber.Fiber<A>, never, R | Scope.Scope> {
    return Effect.forkScoped(this.run(work), options)
  }

  /** Runs `work`. After each defect or self-interruption, logs the cause, waits, and runs it again from its beginning. */
  run<A, R>(work: Effect.Effect<A, never, R>): Effect.Effect<A, never, R> {
    return Effect.catchCause(work, (cause) => this.restart(work, cause))
  }

  /** Like `run`, for work that has already ended with `cause`. */
  restart<A, R>(
    work: Effect.Effect<A, never, R>,
    cause: Cause.Cause<never>,
    delayMillis: number = minRestartDelayMillis
  ): Effect.Effect<A, never, R> {
    const { stopped } = this
    if (Cause.hasInterruptsOnly(cause)) {
      const ending = Effect.failCause(cause)
      const restart = (defect: unknown) => this.restart(work, Cause.die(defect), delayMillis)
      return stopped?.isOpen() ? ending : Effect.catchDefect(dieOnSelfInterruption(ending), restart)
    }
    const delay = stopped === undefined ? Effect.sleep(delayMillis) : Effect.timeoutOption(stopped.await, delayMillis)
    const attempt = Effect.clockWith((clock) => {
      if (stopped?.isOpen()) return Effect.failCause(cause)
      const startedAt = clock.currentTimeMillisUnsafe()
      return Effect.catchCause(work, (nextCause) => {
        const hadRecovered = clock.currentTimeMillisUnsafe() - startedAt > maxRestartDelayMillis
        const nextDelayMillis = hadRecovered ? minRestartDelayMillis : Math.min(2 * delayMillis, maxRestartDelayMillis)
        return this.restart(work, nextCause, nextDelayMillis)
      })
    })
    return this.report(cause).pipe(Effect.andThen(delay), Effect.andThen(attempt))
  }

  /** Logs a defect that the caller recovers from by itself. */
  report(cause: Cause.Cause<unknown>): Effect.Effect<void> {
    const logging = Effect.clockWith((clock) => {
      const now = clock.currentTimeMillisUnsafe()
      if (Math.abs(now - this.lastLoggedAt) < logIntervalMillis) return Effect.void
      const message = `Sluice could not ${this.purpose}${this.stopped?.isOpen() ? "" : ", and will try again"}`
      return Effect.map(log("Error", message, cause), () => {
        this.lastLoggedAt = now
      })
    })
    return logSafely(logging)
  }
}
