/**
 * A journal's pooled connections to one PostgreSQL server. If the database address starts pointing to a different
 * server, as after a failover, all these connections are abandoned together.
 */
import type { PgConnection } from "@effect/sql-pg/PgConnection"
import { type Context, Effect, Exit, Fiber, Scope } from "effect"
import type { SqlError } from "effect/sql/SqlError"
import { connectionLost, responseTimeout } from "./connection.ts"
import type { Pools } from "./Pools.ts"

export interface ReservedConnection {
  readonly isNew: boolean
  query(sql: string, parameters: ReadonlyArray<unknown>): Effect.Effect<ReadonlyArray<object>, SqlError>
  /** Closes the connection when it is released, instead of returning it to the pool. */
  readonly discard: Effect.Effect<void>
}

export interface ConnectionInitializer {
  /** Whether a connection stays attached to one server session, so that prepared statements can be reused. */
  readonly hasSessions: boolean
  initialize(connection: PgConnection): Effect.Effect<void, SqlError>
}

export class Connections {
  readonly reserve: Effect.Effect<ReservedConnection, SqlError, Scope.Scope>
  /** Borrows a connection for a single operation, which is cheaper than `reserve`. */
  readonly use: <A>(
    operation: (reserved: ReservedConnection) => Effect.Effect<A, SqlError>
  ) => Effect.Effect<A, SqlError>
  /** Marks the pool as obsolete, so that later calls to `open` create a new one. */
  readonly retire: () => void
  /** Makes each connection discard its cached plans before `use` next executes a statement on it. */
  readonly discardPlans: () => void
  private readonly scope: Scope.Closeable
  private readonly abortCallbacks = new Set<() => void>()
  isAbandoned = false
  private isClosed = false

  private constructor(
    reserve: Connections["reserve"],
    scope: Scope.Closeable,
    retire: () => void,
    use: Connections["use"],
    discardPlans: () => void
  ) {
    this.discardPlans = discardPlans
    this.use = use
    this.retire = retire
    this.reserve = reserve
    this.scope = scope
  }

  /** Takes connections from the journal's own pool, which is separate from the application's. */
  static open(pools: Pools, initializer: ConnectionInitializer): Effect.Effect<Connections, SqlError> {
    return Effect.gen(function* () {
      const scope = Scope.makeUnsafe()
      const { pool, retire } = yield* Scope.provide(pools.current, scope)
      const initialized = new WeakSet<PgConnection>()
      const wrapConnection = (
        connection: PgConnection,
        view = connection
      ): Effect.Effect<ReservedConnection, SqlError> => {
        const reserved: ReservedConnection = {
          isNew: !initialized.has(connection),
          query: (sql, parameters) =>
            Effect.map(
              view.query(sql, parameters.map(normalizeNumberArray), initializer.hasSessions),
              ({ rows }) => rows
            ),
          discard: pool.invalidate(connection)
        }
        if (!reserved.isNew) return Effect.succeed(reserved)
        return Effect.map(
          Effect.tapError(initializer.initialize(view), () => reserved.discard),
          () => {
            initialized.add(connection)
            return reserved
          }
        )
      }
      const reserve = Effect.flatMap(pool.get, (connection) =>
        Effect.flatMap(connection.pin, (pinned) => wrapConnection(connection, pinned))
      )
      /** The connections that have discarded their plans since that was last requested, if it ever was. */
      let replanned: WeakSet<PgConnection> | undefined
      // The plans are discarded as part of a query, so that the query's timeout covers that too.
      const withNewPlans = (connection: PgConnection, reserved: ReservedConnection): ReservedConnection => ({
        ...reserved,
        query: (sql, parameters) => {
          if (replanned === undefined || replanned.has(connection)) return reserved.query(sql, parameters)
          replanned.add(connection)
          return Effect.andThen(connection.query("discard plans", [], false), reserved.query(sql, parameters))
        }
      })
      const use: Connections["use"] = (operation) =>
        pool.use((connection) =>
          Effect.flatMap(wrapConnection(connection), (reserved) => operation(withNewPlans(connection, reserved)))
        )
      return new Connections(reserve, scope, retire, use, () => {
        replanned = new WeakSet()
      })
    }).pipe(Effect.uninterruptible)
  }

  /**
   * Runs `effect`, but fails immediately if these connections are abandoned because the server was replaced. It does
   * not wait for `effect` to stop, because the old server may never respond.
   */
  failIfAbandoned<A, R>(effect: Effect.Effect<A, SqlError, R>): Effect.Effect<A, SqlError, R> {
    return this.supervise(() => effect)
  }

  /**
   * Like `failIfAbandoned`. Once the Effect has called `startTimeout`, it is also interrupted and fails if it takes too
   * long. Every statement needs that, and `withResponseTimeout` would cost each one two more fibers.
   */
  supervise<A, R>(
    makeEffect: (startTimeout: (millis: number) => void) => Effect.Effect<A, SqlError, R>
  ): Effect.Effect<A, SqlError, R> {
    return Effect.contextWith((context: Context.Context<R>) =>
      Effect.callback<A, SqlError>((resume) => {
        const fail = () => resume(Effect.fail(connectionLost("The database address now points to a different server")))
        if (this.isAbandoned) return fail()
        let timer: ReturnType<typeof setTimeout> | undefined
        let timeout: SqlError | undefined
        const startTimeout = (millis: number): void => {
          timer = setTimeout(() => {
            timeout = responseTimeout(millis)
            fiber.interruptUnsafe()
          }, millis)
        }
        const fiber = Effect.runForkWith(context)(makeEffect(startTimeout))
        const abort = () => {
          fail()
          fiber.interruptUnsafe()
        }
        this.abortCallbacks.add(abort)
        fiber.addObserver((exit) => {
          clearTimeout(timer)
          this.abortCallbacks.delete(abort)
          if (timeout !== undefined) return resume(Effect.fail(timeout))
          // When a pool or connection closes, it interrupts the fibers that are using it. Report that as an error, or
          // the caller would stop silently even though its journal is still open.
          const wasDisconnected = Exit.hasInterrupts(exit) && !this.isClosed
          resume(wasDisconnected ? Effect.fail(connectionLost("The connection was closed")) : exit)
        })
        return Fiber.interrupt(fiber)
      })
    )
  }

  get close(): Effect.Effect<void> {
    return Effect.suspend(() => {
      this.isClosed = true
      return Scope.close(this.scope, Exit.void)
    })
  }

  get abandon(): Effect.Effect<void> {
    return Effect.suspend(() => {
      this.isAbandoned = true
      for (const abort of this.abortCallbacks) abort()
      return Effect.asVoid(Effect.forkDetach(this.close))
    })
  }
}

/** The driver rejects an array that mixes 32-bit and larger numbers, so such an array is converted to bigints. */
const normalizeNumberArray = (parameter: unknown): unknown =>
  Array.isArray(parameter) && parameter.some((item) => typeof item === "number" && item >= 2 ** 31)
    ? parameter.map(BigInt)
    : parameter
