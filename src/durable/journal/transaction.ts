/** Helpers for operations that take part in the application's own database transactions. */
import { Cause, Effect } from "effect"
import type { SqlClient } from "effect/sql/SqlClient"
import { SqlError } from "effect/sql/SqlError"
import { InvalidOptions } from "../../core/base/Errors.ts"

/**
 * Builds the error for a `transaction` option that the operation cannot use. `problem` completes the sentence
 * "`transaction` …".
 */
export const invalidTransactionError = (problem: string): InvalidOptions =>
  new InvalidOptions({ of: "an operation on runs", problems: [`\`transaction\` ${problem}`] })

export const needsPostgres = (): Effect.Effect<never> =>
  Effect.die(invalidTransactionError("needs a journal in PostgreSQL"))

/**
 * Executes an Effect in a transaction. If the connection is lost, the SQL rollback fails as well, and
 * `sql.withTransaction` would report a defect. This wrapper reports an ordinary failure instead, which the caller can
 * handle.
 */
export const withTransaction = <A, E, R>(
  sql: SqlClient,
  effect: Effect.Effect<A, E, R>
): Effect.Effect<A, E | SqlError, R> =>
  Effect.suspend(() => {
    let originalCause: Cause.Cause<E> | undefined
    const recordingCause = Effect.onError(effect, (cause) =>
      Effect.sync(() => {
        originalCause = cause
      })
    )
    return Effect.catchCause(sql.withTransaction(recordingCause), (cause) => {
      const reasons = (originalCause ?? cause).reasons.map((reason) =>
        Cause.isDieReason(reason) && reason.defect instanceof SqlError ? Cause.makeFailReason(reason.defect) : reason
      )
      return Effect.failCause(Cause.fromReasons<E | SqlError>(reasons))
    })
  })
