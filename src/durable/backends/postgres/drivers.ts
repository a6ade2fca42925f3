/** Executes statements by the driver of the program: node-postgres, postgres.js, Drizzle or Prisma. */
import { Effect, Predicate } from "effect"
import { SqlError, UnknownError } from "effect/sql/SqlError"
import type { DriverTransaction } from "../../journal/DriverTransaction.ts"
import { invalidTransactionError } from "../../journal/transaction.ts"
import type { Executor } from "./connection.ts"
import { fromOpaque, toOpaque } from "./opaqueRows.ts"

/** Error code for a statement in a transaction in which another one has failed. */
const aborted = "25P02"

/** Returns what executes statements in a transaction. Throws `InvalidOptions` if the value belongs to no known driver. */
export const executorOf = (transaction: DriverTransaction): Executor => {
  const query = queryOf(transaction)
  if (query === undefined)
    throw invalidTransactionError(
      "is not a client of node-postgres, the `tx` of postgres.js, Drizzle or Prisma, or `{ query(text, values) }`"
    )
  return {
    execute: (sql, parameters) =>
      Effect.tryPromise({ try: async () => query(...toOpaque(sql, parameters)), catch: errorOfServer }).pipe(
        Effect.catch((cause) =>
          at(cause, "code") === aborted
            ? Effect.die(invalidTransactionError("is aborted, because an earlier statement has failed: roll it back"))
            : Effect.fail(new SqlError({ reason: new UnknownError({ cause, message: String(cause) }) }))
        ),
        Effect.map(rowsOf)
      )
  }
}

type Query = (sql: string, params: Array<unknown>) => PromiseLike<unknown>

const queryOf = (transaction: DriverTransaction): Query | undefined => {
  if (has(transaction, "$queryRawUnsafe")) return (sql, params) => transaction.$queryRawUnsafe(sql, ...params)
  if (has(transaction, "query")) return (sql, params) => transaction.query(sql, params)
  // postgres.js has its own type for parameters, which includes those of the journal: texts, numbers, booleans and null.
  if (has(transaction, "unsafe")) return (sql, params) => transaction.unsafe(sql, params as Array<never>)
  const execute = at(transaction, "execute")
  // Drizzle takes parameters only from its own `sql`, which Sluice would have to import. It needs only these methods of it.
  return Predicate.isFunction(execute) && at(transaction, "_", "session") !== undefined
    ? (sql, params) => execute.call(transaction, { getSQL: () => ({ toQuery: () => ({ sql, params }) }) })
    : undefined
}

const has = <K extends string>(
  transaction: DriverTransaction,
  method: K
): transaction is Extract<DriverTransaction, Record<K, unknown>> => Predicate.isFunction(at(transaction, method))

const rowsOf = (result: unknown): ReadonlyArray<object> => {
  const rows = at(result, "rows") ?? result
  if (Array.isArray(rows)) return Array.from(rows, fromOpaque)
  throw invalidTransactionError("has a `query` that returns no rows: return a Promise of `{ rows }`")
}

/** Returns the error of the server within that of a driver. The message of Drizzle itself has the parameters, and so the data of a run. */
const errorOfServer = (error: unknown): unknown => {
  const ofPrisma = at(error, "meta", "driverAdapterError", "cause")
  const code = at(ofPrisma, "originalCode")
  if (code !== undefined) return Object.assign(new Error(String(at(ofPrisma, "originalMessage"))), { code })
  return at(error, "code") === undefined ? (at(error, "cause") ?? error) : error
}

/** Reads a nested property of any value. */
const at = (value: unknown, ...path: ReadonlyArray<string>): unknown =>
  path.reduce((value, key) => (Predicate.isObjectKeyword(value) ? Reflect.get(value, key) : undefined), value)
