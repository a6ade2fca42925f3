/** Connections of a journal to one server. If the address leads to another server, all of them are given up at once. */
import type { PgClient } from "@effect/sql-pg/PgClient"
import type { PgConnection } from "@effect/sql-pg/PgConnection"
import { type Context, Effect, Exit, Fiber, Function, Scope } from "effect"
import type { SqlError } from "effect/sql/SqlError"
import { connectionLost } from "./connection.ts"
import type { Pools } from "./Pools.ts"

/** A reserved connection. */
export interface Link {
  /** Whether no statement has used the connection before. */
  readonly isNew: boolean
  query(sql: string, parameters: ReadonlyArray<unknown>): Effect.Effect<ReadonlyArray<object>, SqlError>
  /** Closes the connection when its reservation ends. */
  readonly discard: Effect.Effect<void>
}

/** Preparation of each new connection. */
export interface Greeting {
  /** Whether a connection keeps its session, so that statements may stay prepared. */
  readonly hasSessions: boolean
  greet(connection: PgConnection): Effect.Effect<void, SqlError>
}

export class Connections {
  readonly reserve: Effect.Effect<Link, SqlError, Scope.Scope>
  /** Reserves a connection for one operation, at less cost. */
  readonly use: <A>(operation: (link: Link) => Effect.Effect<A, SqlError>) => Effect.Effect<A, SqlError>
  /** Keeps later callers of `own` from getting the same pool. */
  readonly retire: () => void
  private readonly scope: Scope.Closeable
  /** Functions that end the waits for answers. */
  private readonly waiting = new Set<() => void>()
  isGivenUp = false
  private isClosed = false

  private constructor(
    reserve: Connections["reserve"],
    scope: Scope.Closeable,
    retire: () => void = Function.constVoid,
    use: Connections["use"] = (operation) => Effect.scoped(Effect.flatMap(reserve, operation))
  ) {
    this.use = use
    this.retire = retire
    this.reserve = reserve
    this.scope = scope
  }

  /** Uses a pool that only journals use. */
  static own(pools: Pools, greeting: Greeting): Effect.Effect<Connections, SqlError> {
    return Effect.gen(function* () {
      const scope = Scope.makeUnsafe()
      const { pool, retire } = yield* Scope.provide(pools.present, scope)
      const greeted = new WeakSet<PgConnection>()
      const linkOf = (connection: PgConnection, view = connection): Effect.Effect<Link, SqlError> => {
        const link: Link = {
          isNew: !greeted.has(connection),
          query: (sql, parameters) =>
            Effect.map(view.query(sql, parameters.map(ofOneType), greeting.hasSessions), ({ rows }) => rows),
          discard: pool.invalidate(connection)
        }
        if (!link.isNew) return Effect.succeed(link)
        return Effect.map(
          Effect.tapError(greeting.greet(view), () => link.discard),
          () => {
            greeted.add(connection)
            return link
          }
        )
      }
      const reserve = Effect.flatMap(pool.get, (connection) =>
        Effect.flatMap(connection.pin, (pinned) => linkOf(connection, pinned))
      )
      return new Connections(reserve, scope, retire, (operation) =>
        pool.use((connection) => Effect.flatMap(linkOf(connection), operation))
      )
    }).pipe(Effect.uninterruptible)
  }

  /** Uses the connections of the program, and leaves nothing in their sessions. */
  static shared(program: PgClient): Connections {
    const reserve = Effect.map(
      program.reserve,
      (connection): Link => ({
        isNew: true,
        query: (sql, parameters) => connection.executeUnprepared(sql, parameters.map(ofOneType), undefined),
        discard: Effect.void
      })
    )
    return new Connections(reserve, Scope.makeUnsafe())
  }

  /** Fails as soon as the connections are given up. It does not wait for the end of `effect` then, as the old server may never answer. */
  whileUsed<A, R>(effect: Effect.Effect<A, SqlError, R>): Effect.Effect<A, SqlError, R> {
    return Effect.contextWith((context: Context.Context<R>) =>
      Effect.callback<A, SqlError>((resume) => {
        const fail = () => resume(Effect.fail(connectionLost("The address leads to another server now")))
        if (this.isGivenUp) return fail()
        const fiber = Effect.runForkWith(context)(effect)
        const giveUp = () => {
          fail()
          fiber.interruptUnsafe()
        }
        this.waiting.add(giveUp)
        fiber.addObserver((exit) => {
          this.waiting.delete(giveUp)
          // A pool or a connection that closes interrupts its users. The caller would end in silence, although its journal is open.
          const isCut = Exit.hasInterrupts(exit) && !this.isClosed
          resume(isCut ? Effect.fail(connectionLost("The connection was closed")) : exit)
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

  get giveUp(): Effect.Effect<void> {
    return Effect.suspend(() => {
      this.isGivenUp = true
      for (const giveUp of this.waiting) giveUp()
      return Effect.asVoid(Effect.forkDetach(this.close))
    })
  }
}

/** The client refuses a list that has numbers both within and beyond 32 bits. */
const ofOneType = (parameter: unknown): unknown =>
  Array.isArray(parameter) && parameter.some((item) => typeof item === "number" && item >= 2 ** 31)
    ? parameter.map(BigInt)
    : parameter
