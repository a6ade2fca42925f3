/**
 * The application may fetch a token for each new connection. The driver treats a failed fetch as a defect, but to an
 * open journal it is an outage like any other: runs must wait for it to end, rather than fail.
 */
import type { PgClientConfig } from "@effect/sql-pg/PgClient"
import { Cause, Clock, Effect, type Redacted, Semaphore } from "effect"
import type { SqlError } from "effect/sql/SqlError"
import { BackgroundTask } from "../../../core/base/BackgroundTask.ts"
import { formatErrorLine } from "../../../core/base/formatErrorLine.ts"
import { dieOnSelfInterruption } from "../../../core/base/selfInterruption.ts"
import { connectionLost, reconnectDelayMillis } from "./connection.ts"

/** The delay counts toward the driver's timeout for connecting, and toward the lease. */
const maxDelayMillis = 1000

interface FailedFetch {
  readonly error: SqlError
  /** When it failed, from `performance.now()`. */
  readonly at: number
  readonly delayMillis: number
}

type Fetch = Effect.Effect<Redacted.Redacted, SqlError>

export class RotatingPassword {
  /** The `password` option for the driver. */
  readonly option: PgClientConfig["password"]
  private readonly task = new BackgroundTask("fetch the password for PostgreSQL")
  private readonly retryLock = Semaphore.makeUnsafe(1)
  private lastFailure: FailedFetch | undefined
  private fork: ((log: Effect.Effect<void>) => void) | undefined

  constructor(password: PgClientConfig["password"]) {
    // The cast is sound because the driver passes an error on like any other error of a connection.
    this.option = Effect.isEffect(password)
      ? (this.withBackoff(this.recordingFailures(password)) as Effect.Effect<Redacted.Redacted>)
      : password
  }

  /** Until this is called, whoever opens the journal gets the token's own error. `fork` has the application's logger. */
  treatFailuresAsOutages(fork: (log: Effect.Effect<void>) => void): void {
    this.fork = fork
  }

  private recordingFailures(fetch: Fetch): Fetch {
    const fetching = Effect.map(fetch, (password) => {
      this.lastFailure = undefined
      return password
    })
    return Effect.catchDefect(dieOnSelfInterruption(fetching), (defect) => {
      if (this.fork === undefined) return Effect.die(defect)
      this.fork(this.task.report(Cause.die(defect)))
      const error = connectionLost(`The password could not be fetched: ${formatErrorLine(defect)}`)
      const delayMillis = Math.min(2 * (this.lastFailure?.delayMillis ?? reconnectDelayMillis), maxDelayMillis)
      this.lastFailure = { error, at: performance.now(), delayMillis }
      return Effect.fail(error)
    })
  }

  /** While the token service is down, one connection asks it again after a delay, and the others share that failure. */
  private withBackoff(fetch: Fetch): Fetch {
    return Effect.suspend(() => {
      const failure = this.lastFailure
      if (failure === undefined) return fetch
      const retry = Effect.suspend(() => {
        if (this.lastFailure === undefined) return fetch
        if (this.lastFailure !== failure) return Effect.fail(this.lastFailure.error)
        const delay = Effect.sleep(Math.max(0, failure.at + failure.delayMillis - performance.now()))
        return Effect.andThen(Effect.provideService(delay, Clock.Clock, Clock.Clock.defaultValue()), fetch)
      })
      return this.retryLock.withPermit(retry)
    })
  }
}
