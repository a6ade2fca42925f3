/** Statements of the journal within a transaction of the program. */
import { Effect, Option } from "effect"
import type { Connection } from "effect/sql/SqlConnection"
import { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { ask, type Executor, failure } from "./connection.ts"
import { identityOf, type Server } from "./Server.ts"

const prepares =
  "The `PgClient` prepares the statements of its transactions, and a pooler in between may lose them. Such a transaction fails with 'current transaction is aborted': give the client `prepare: false`"

/** Journals that have logged this warning. */
const warned = new WeakSet<Server>()

/**
 * Returns the connection of the caller's transaction; `undefined` if the caller is in no transaction of the program's client. If that
 * connection leads to a server that was replaced, this ends it, so that the pool of the program opens a new one.
 */
const transactionOf = (server: Server): Effect.Effect<Connection | undefined, JournalUnavailable> =>
  Effect.gen(function* () {
    const transaction = yield* Effect.serviceOption(server.program.transactionService)
    if (Option.isNone(transaction)) return undefined
    const [connection] = transaction.value
    if (!server.hasSessions && server.program.config.prepare !== false && !warned.has(server)) {
      warned.add(server)
      yield* Effect.logWarning(prepares)
    }
    yield* server.lookIfDue ?? Effect.void
    if (!server.wasReplaced) return connection
    const query = (sql: string, ...parameters: ReadonlyArray<unknown>) =>
      connection.executeUnprepared(sql, parameters, undefined)
    const [found] = yield* Effect.catch(query(`select ${identityOf("$1")} as identity`, server.options.schema), failure)
    if (found.identity === server.identity) return connection
    yield* Effect.ignore(query("select pg_terminate_backend(pg_backend_pid())"))
    return yield* new JournalUnavailable({
      reason:
        "The transaction has a connection to a server that was replaced. Its connection is closed: repeat the transaction"
    })
  })

/**
 * Executes a statement in the transaction of the caller. Returns `undefined` if there is none. It leaves no prepared statement in a session
 * that a pooler may give to another program.
 */
export const askWithin = <Row>(
  server: Server,
  sql: string,
  ...parameters: ReadonlyArray<unknown>
): Effect.Effect<ReadonlyArray<Row> | undefined, JournalUnavailable> =>
  Effect.flatMap(transactionOf(server), (connection) =>
    connection === undefined
      ? Effect.undefined
      : Effect.catch(
          connection[server.hasSessions ? "execute" : "executeUnprepared"](sql, parameters, undefined),
          failure
        )
  )

/**
 * Returns what reads the journal in the transaction of the caller, if the journal cannot count on a connection beside it: transactions may
 * hold all connections of a pooler. A transaction with a stricter isolation would read what was true at its start.
 */
export const readerWithin = (server: Server): Effect.Effect<Executor | undefined, JournalUnavailable> =>
  Effect.gen(function* () {
    const connection = yield* transactionOf(server)
    if (connection === undefined || server.hasSessions) return undefined
    const reader: Executor = { execute: (sql, parameters) => connection.executeUnprepared(sql, parameters, undefined) }
    const fit = yield* ask(reader, "select where current_setting('transaction_isolation') = 'read committed'")
    return fit.length === 0 ? undefined : reader
  })
