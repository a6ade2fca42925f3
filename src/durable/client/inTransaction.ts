/** Operations on runs as part of a transaction of the program. */
import { type Effect, Predicate } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { DriverTransaction } from "../journal/DriverTransaction.ts"
import type { Journal } from "../journal/Journal.ts"
import { invalidTransactionError, needsPostgres } from "../journal/transaction.ts"

/** Executes an operation in the transaction of a driver, if there is one. */
export const within = <A, E>(
  journal: Journal,
  transaction: DriverTransaction | undefined,
  operation: Effect.Effect<A, E>
): Effect.Effect<A, E | JournalUnavailable> =>
  transaction === undefined ? operation : (journal.within?.(transaction, operation) ?? needsPostgres())

/** Lets a read see what the caller has written in its transaction. */
export const withOwnWrites = <A, E>(
  journal: Journal,
  read: Effect.Effect<A, E>
): Effect.Effect<A, E | JournalUnavailable> => journal.within?.(undefined, read) ?? read

/** Throws if the options of an operation have a transaction, which it would ignore. The types refuse that only in a literal. */
export const refuseTransaction = (operation: string, options: unknown): void => {
  if (Predicate.hasProperty(options, "transaction") && options.transaction !== undefined)
    throw invalidTransactionError(
      `is not for ${operation}: only \`start\`, \`signal\` and \`cancel\` of \`sluice/durable\` or of \`open\` can be part of one`
    )
}
