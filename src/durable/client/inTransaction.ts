/**
 * Lets an application start, signal or cancel a run inside its own database transaction. The operation then commits or
 * rolls back together with the application's writes.
 */
import { type Effect, Predicate } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { DriverTransaction } from "../journal/DriverTransaction.ts"
import type { Journal } from "../journal/Journal.ts"
import { invalidTransactionError } from "../journal/transaction.ts"

/** Runs `operation` inside `transaction` if one is given. Only a PostgreSQL journal supports this. */
export const inTransaction = <A, E>(
  journal: Journal,
  transaction: DriverTransaction | undefined,
  operation: Effect.Effect<A, E>
): Effect.Effect<A, E | JournalUnavailable> =>
  transaction === undefined ? operation : journal.within(transaction, operation)

/**
 * Runs a journal read inside the caller's open transaction, if any, so that it sees the caller's uncommitted writes.
 */
export const withOwnWrites = <A, E>(
  journal: Journal,
  read: Effect.Effect<A, E>
): Effect.Effect<A, E | JournalUnavailable> => journal.within(undefined, read)

/**
 * Throws if `options` has a `transaction`, which this operation would silently ignore. We check at run time, because
 * TypeScript only rejects extra properties in object literals.
 */
export const rejectTransactionOption = (operation: string, options: unknown): void => {
  if (Predicate.hasProperty(options, "transaction") && options.transaction !== undefined)
    throw invalidTransactionError(
      `is not for ${operation}: only \`start\`, \`signal\` and \`cancel\` from \`sluice/durable\` or \`open\` can join a transaction`
    )
}
