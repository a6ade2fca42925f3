/** Transactions of the program. */
import { Cause, Effect } from "effect"
import type { SqlClient } from "effect/sql/SqlClient"
import { SqlError } from "effect/sql/SqlError"
import { InvalidOptions } from "../../core/base/Errors.ts"

/** Returns the defect for a `transaction` that an operation cannot be part of. `problem` continues the sentence. */
export const unfitTransaction = (problem: string): InvalidOptions =>
  new InvalidOptions({ of: "an operation on runs", problems: [`\`transaction\` ${problem}`] })

/** Defect for the transaction of a driver, in a journal that cannot be part of one. */
export const needsPostgres = (): Effect.Effect<never> => Effect.die(unfitTransaction("needs a journal in PostgreSQL"))

/**
 * Executes an Effect in a transaction. If the connection is lost, the rollback fails, too, and Effect turns all failures into defects. Here
 * they stay failures, so that the caller can handle them.
 */
export const withTransaction = <A, E, R>(
  sql: SqlClient,
  effect: Effect.Effect<A, E, R>
): Effect.Effect<A, E | SqlError, R> =>
  Effect.suspend(() => {
    let own: Cause.Cause<E> | undefined
    const noted = Effect.onError(effect, (cause) =>
      Effect.sync(() => {
        own = cause
      })
    )
    return Effect.catchCause(sql.withTransaction(noted), (cause) => {
      const reasons = (own ?? cause).reasons.map((reason) =>
        Cause.isDieReason(reason) && reason.defect instanceof SqlError ? Cause.makeFailReason(reason.defect) : reason
      )
      return Effect.failCause(Cause.fromReasons<E | SqlError>(reasons))
    })
  })
