/**
 * Pool of connections to a PostgreSQL server, statements on it, and the meaning of their errors.
 */
import type { PgClient } from "@effect/sql-pg/PgClient"
import type { PgConnection } from "@effect/sql-pg/PgConnection"
import * as PgPool from "@effect/sql-pg/PgPool"
import { Clock, Effect, Option, type Scope } from "effect"
import type { Connection } from "effect/sql/SqlConnection"
import { ConnectionError, SqlError } from "effect/sql/SqlError"
import { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { newerTables } from "../../journal/oldestWriter.ts"

/** Source of connections: the pool of a journal, or the client of the program. */
export interface Pool extends Pick<PgClient, "config"> {
  readonly reserve: Effect.Effect<Pick<Connection, "execute">, SqlError, Scope.Scope>
}

/** Error codes for mistakes in a statement: in its data (22), by constraints (23), or too long for an index (54). */
const mistakes = /^(22|23|54)/

/** Error codes that occur if a newer release has changed the tables or functions. */
const changes = /^42(?!501)/

/** Text in the error of a write that newer tables refuse. Their format and that of this release follow it. */
export const refused = "Sluice must be upgraded for the table formats"

const refusedFormats = new RegExp(`${refused} (\\d+) (\\d+)`)

/**
 * Returns the failure for the caller of a failed statement. Errors that do not come from a mistake in the statement mean that the server is
 * not available.
 */
export const failure = (error: unknown): Effect.Effect<never, JournalUnavailable> => {
  if (error instanceof JournalUnavailable) return Effect.fail(error)
  if (!(error instanceof SqlError)) return Effect.die(error)
  const { cause } = error.reason
  if (!(cause instanceof Error)) return Effect.fail(new JournalUnavailable({ reason: error.message }))
  const code = "code" in cause ? String(cause.code) : ""
  const formats = refusedFormats.exec(cause.message)
  if (formats !== null) return Effect.fail(newerTables(Number(formats[1]), Number(formats[2])))
  if (mistakes.test(code)) return Effect.die(cause)
  const remedy = ". If a newer release of Sluice has upgraded the tables, upgrade Sluice in this process, too"
  return Effect.fail(new JournalUnavailable({ reason: cause.message + (changes.test(code) ? remedy : "") }))
}

/** Whether the role lacks a right. */
export const isForbidden = (error: unknown): error is SqlError =>
  error instanceof SqlError && error.reason._tag === "AuthorizationError"

/** Whether a statement has waited for a lock longer than its limit allows. */
export const isLocked = (error: unknown): boolean =>
  error instanceof SqlError && error.reason._tag === "LockTimeoutError"

/** Whether a defect says that a text is too long for the server. */
export const isTooLong = (defect: unknown): boolean =>
  defect instanceof Error && "code" in defect && defect.code === "54000"

/**
 * Removes the time limits that a role or a database may set for a session, or for its present transaction. The journal waits longer than
 * most programs for locks and notifications. This is a statement, as a pooler may refuse such settings at the start of a connection.
 */
export const withoutLimits = (scope: "session" | "transaction"): string =>
  `select set_config(name, '0', ${scope === "transaction"}) from unnest(array[
    'statement_timeout', 'lock_timeout', 'transaction_timeout', 'idle_in_transaction_session_timeout', 'idle_session_timeout'
  ]) as name where current_setting(name, true) <> '0'`

/** Repeats the removal of the time limits while these limits end it. On a busy server, they can end the shortest statement. */
export const despiteLimits = <A>(removal: Effect.Effect<A, SqlError>): Effect.Effect<A, SqlError> =>
  Effect.retry(removal, {
    while: (error) => error.reason._tag === "StatementTimeoutError" || isLocked(error),
    times: 100
  })

/** Largest number of connections in the pool of a journal. */
const mostConnections = 4

/**
 * Makes a pool for the journal alone, without the time limits of the role. All connections of the program may belong to transactions that
 * wait for the journal. If the server accepts no further connections, the journal uses those of the program, and keeps their settings.
 */
export const ownPool = (program: PgClient): Effect.Effect<Pool, JournalUnavailable, Scope.Scope> =>
  PgPool.make({ ...program.config, minConnections: 0, maxConnections: mostConnections }).pipe(
    Effect.map((pool): Pool => ({ config: program.config, reserve: Effect.flatMap(pool.get, reserveUnlimited) })),
    Effect.tap(({ reserve }) => Effect.scoped(reserve)),
    Effect.catch(({ message }) =>
      Effect.scoped(program.reserve).pipe(Effect.andThen(Effect.logWarning(noOwnPool(message))), Effect.as(program))
    ),
    Effect.catch(failure)
  )

/** Connections of pools whose time limits are removed. */
const unlimited = new WeakSet<PgConnection>()

/** Reserves a connection until the scope closes. Removes its time limits before its first use. */
const reserveUnlimited = (connection: PgConnection): Pool["reserve"] =>
  Effect.gen(function* () {
    const pinned = yield* connection.pin
    if (!unlimited.has(connection)) {
      const removal = answered(pinned.query(withoutLimits("session"), [], false), longestStatement)
      yield* Effect.provideService(despiteLimits(removal), Clock.Clock, Clock.Clock.defaultValue())
      unlimited.add(connection)
    }
    return { execute: (sql, parameters) => Effect.map(pinned.query(sql, parameters), ({ rows }) => rows) }
  })

const noOwnPool = (reason: string): string =>
  `The journal could not open its own connections (${reason}). It shares those of the \`PgClient\`, and runs wait while your transactions use all of them: allow more connections in PostgreSQL`

/** Longest time for which a process waits for the answer to a short query, in milliseconds. */
export const longestAnswer = 5000

/** Longest time that the server may take for a statement of the journal, in milliseconds. */
export const longestStatement = 30_000

/** Fails if the server does not answer within `longest` milliseconds. The network may have lost the connection without telling either side. */
export const answered = <A>(query: Effect.Effect<A, SqlError>, longest: number): Effect.Effect<A, SqlError> =>
  Effect.timeoutOrElse(query, {
    duration: longest,
    orElse: () => {
      const cause = new Error(`The server did not answer within ${longest} ms`)
      return Effect.fail(new SqlError({ reason: new ConnectionError({ cause, message: cause.message }) }))
    }
  })

/** Delay before a process tries again to reach the server, in milliseconds. */
export const pause = 100

/**
 * Executes a statement in its own transaction, even if the caller is in one. The changes of a journal are therefore on disk when its method
 * returns. `Row` describes the columns, and the statement has to return them.
 */
export const ask = <Row>(
  client: Pool,
  sql: string,
  ...parameters: ReadonlyArray<unknown>
): Effect.Effect<ReadonlyArray<Row>, JournalUnavailable> =>
  Effect.flatMap(client.reserve, (connection) =>
    answered(connection.execute(sql, parameters, undefined), longestStatement)
  ).pipe(Effect.scoped, Effect.provideService(Clock.Clock, Clock.Clock.defaultValue()), Effect.catch(failure))

/** Longest time for which a statement is repeated whose answer was lost, in milliseconds. */
const longestRepeat = 10_000

/** Error codes of the server itself. Errors of a connection have other codes. */
const stateOfServer = /^([0-9]|F0|HV|P0|XX)[0-9A-Z]+$/

/** Whether a connection failed before the server could answer. */
export const isUnanswered = ({ reason: { cause } }: SqlError): boolean =>
  !(cause instanceof Error && "code" in cause && stateOfServer.test(String(cause.code)))

/**
 * Executes a statement that has no further effect when it is repeated, and repeats it if its answer was lost. `repeated` is called when a
 * repeated statement has succeeded. A statement that could not be sent fails at once.
 */
export const askOnce = <Row>(
  client: Pool,
  repeated: () => void,
  sql: string,
  ...parameters: ReadonlyArray<unknown>
): Effect.Effect<ReadonlyArray<Row>, JournalUnavailable> => {
  let lostAt: number | undefined
  const attempt: Effect.Effect<ReadonlyArray<Row>, SqlError> = Effect.suspend(() => {
    let isSent = false
    const asked = Effect.flatMap(client.reserve, (connection) => {
      isSent = true
      return answered(connection.execute(sql, parameters, undefined), longestStatement)
    })
    return Effect.catch(Effect.scoped(asked), (error) => {
      if (isSent && isUnanswered(error)) lostAt ??= performance.now()
      if (lostAt === undefined || performance.now() - lostAt > longestRepeat) return Effect.fail(error)
      return Effect.delay(attempt, pause)
    })
  })
  return attempt.pipe(
    Effect.provideService(Clock.Clock, Clock.Clock.defaultValue()),
    Effect.tap(() => Effect.sync(() => lostAt !== undefined && repeated())),
    Effect.catch(failure),
    Effect.mapError((error) =>
      lostAt === undefined ? error : new JournalUnavailable({ reason: error.reason, mayBeDone: true })
    )
  )
}

/** Executes a statement in the transaction of the caller. Returns `undefined` if the caller is in no transaction of this client. */
export const askWithin = <Row>(
  client: PgClient,
  sql: string,
  ...parameters: ReadonlyArray<unknown>
): Effect.Effect<ReadonlyArray<Row> | undefined, JournalUnavailable> =>
  Effect.flatMap(Effect.serviceOption(client.transactionService), (transaction) =>
    Option.isNone(transaction)
      ? Effect.undefined
      : Effect.catch(transaction.value[0].execute(sql, parameters, undefined), failure)
  )
