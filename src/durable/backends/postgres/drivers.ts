/**
 * Executes the journal's statements in a transaction of the application's own driver: node-postgres, postgres.js,
 * Drizzle or Prisma.
 */
import { Effect, Predicate } from "effect"
import { SqlError, UnknownError } from "effect/sql/SqlError"
import type { DriverTransaction } from "../../journal/DriverTransaction.ts"
import { invalidTransactionError } from "../../journal/transaction.ts"
import type { Executor } from "./connection.ts"
import { fromOpaque, toOpaque } from "./opaqueRows.ts"

/** PostgreSQL's error code for a statement in a transaction that an earlier error has aborted. */
const abortedTransactionCode = "25P02"

/** Wraps a driver's transaction as an `Executor`. Throws `InvalidOptions` if the driver is not recognized. */
export const driverExecutor = (transaction: DriverTransaction): Executor => {
  const query = detectQueryFunction(transaction)
  if (query === undefined)
    throw invalidTransactionError(
      "is not a client of node-postgres, the `tx` of postgres.js, Drizzle or Prisma, or `{ query(text, values) }`"
    )
  return {
    execute: (sql, parameters) =>
      Effect.tryPromise({ try: async () => query(...toOpaque(sql, parameters)), catch: unwrapServerError }).pipe(
        Effect.catch((cause) =>
          getPath(cause, "code") === abortedTransactionCode
            ? Effect.die(invalidTransactionError("is aborted, because an earlier statement has failed: roll it back"))
            : Effect.fail(new SqlError({ reason: new UnknownError({ cause, message: String(cause) }) }))
        ),
        Effect.map(extractRows)
      )
  }
}

type Query = (sql: string, params: Array<unknown>) => PromiseLike<unknown>

const detectQueryFunction = (transaction: DriverTransaction): Query | undefined => {
  if (hasMethod(transaction, "$queryRawUnsafe")) return (sql, params) => transaction.$queryRawUnsafe(sql, ...params)
  if (hasMethod(transaction, "query")) return (sql, params) => transaction.query(sql, params)
  // The cast is sound because postgres.js accepts all the parameter types that the journal uses: strings, numbers,
  // booleans and null.
  if (hasMethod(transaction, "unsafe")) return (sql, params) => transaction.unsafe(sql, params as Array<never>)
  const execute = getPath(transaction, "execute")
  // Drizzle only takes parameters through its `sql` template, which we do not want to import. This object fakes the two
  // methods that Drizzle calls on it.
  return Predicate.isFunction(execute) && getPath(transaction, "_", "session") !== undefined
    ? (sql, params) => execute.call(transaction, { getSQL: () => ({ toQuery: () => ({ sql, params }) }) })
    : undefined
}

const hasMethod = <K extends string>(
  transaction: DriverTransaction,
  method: K
): transaction is Extract<DriverTransaction, Record<K, unknown>> => Predicate.isFunction(getPath(transaction, method))

const extractRows = (result: unknown): ReadonlyArray<object> => {
  const rows = getPath(result, "rows") ?? result
  if (Array.isArray(rows)) return Array.from(rows, fromOpaque)
  throw invalidTransactionError("has a `query` that returns no rows: return a Promise of `{ rows }`")
}

/**
 * Extracts PostgreSQL's error from a driver's wrapper. Drizzle's own message must not be used, because it includes the
 * parameters, which contain run data.
 */
const unwrapServerError = (error: unknown): unknown => {
  const prismaCause = getPath(error, "meta", "driverAdapterError", "cause")
  const code = getPath(prismaCause, "originalCode")
  if (code !== undefined) return Object.assign(new Error(String(getPath(prismaCause, "originalMessage"))), { code })
  return getPath(error, "code") === undefined ? (getPath(error, "cause") ?? error) : error
}

const getPath = (value: unknown, ...path: ReadonlyArray<string>): unknown =>
  path.reduce((value, key) => (Predicate.isObjectKeyword(value) ? Reflect.get(value, key) : undefined), value)
