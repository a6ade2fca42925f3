/** Connections beside those of the pool. They hold locks or receive notifications, and each of their statements has a time limit. */

import type * as PgConnection from "@effect/sql-pg/PgConnection"
import { Clock, Deferred, Effect, Exit, Fiber, type Queue, Scope } from "effect"
import type { SqlError } from "effect/sql/SqlError"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { answered, failure, longestAnswer, pause } from "./connection.ts"
import type { Server } from "./ServerProbe.ts"

export class Session {
  private readonly connection: PgConnection.PgConnection
  /** Fiber of the last statement. It has not ended if the statement was interrupted, or got no answer in time. */
  private statement: Fiber.Fiber<unknown, SqlError> | undefined

  private constructor(connection: PgConnection.PgConnection) {
    this.connection = connection
  }

  /** Uses a session with the settings of the journal. Fails as soon as the address leads to another server. */
  static use(server: Server, use: (session: Session) => Effect.Effect<void, SqlError>): Effect.Effect<void, SqlError> {
    return Effect.suspend(() => {
      const { connections } = server
      return Effect.scoped(
        Effect.flatMap(Session.open(server), (session) => connections.whileUsed(Effect.suspend(() => use(session))))
      )
    })
  }

  private static open(server: Server): Effect.Effect<Session, SqlError, Scope.Scope> {
    return Effect.gen(function* () {
      let session: Session | undefined
      const scope = yield* Effect.acquireRelease(Scope.make(), (scope, exit) => {
        const close = Effect.andThen(session?.cancel ?? Effect.void, Scope.close(scope, Exit.void))
        // The client takes 5 seconds to give up a statement without an answer. The next session must start before the lease ends.
        return Exit.hasFails(exit) ? Effect.forkDetach(close, { startImmediately: true }) : close
      })
      const { pin } = yield* Scope.provide(server.pools.connect, scope)
      const pinned = yield* endingWithConnection(pin)
      session = new Session(pinned)
      yield* session.execute(server.greet(pinned), longestAnswer)
      return session
    })
  }

  /** Executes a statement. `longest` is its time limit in milliseconds. */
  query(
    sql: string,
    parameters: ReadonlyArray<unknown> = [],
    { longest = longestAnswer, prepare = true } = {}
  ): Effect.Effect<PgConnection.Result, SqlError> {
    return this.execute(this.connection.query(sql, parameters, prepare), longest)
  }

  /** Receives the notifications of a channel, as long as the session lasts. */
  listen(channel: string): Effect.Effect<Queue.Dequeue<PgConnection.Notification, SqlError>, SqlError> {
    return this.execute(endingWithConnection(this.connection.listen(channel)), longestAnswer)
  }

  private execute<A>(statement: Effect.Effect<A, SqlError>, longest: number): Effect.Effect<A, SqlError> {
    return Effect.withFiber(({ context }) => {
      const fiber = Effect.runForkWith(context)(statement)
      this.statement = fiber
      return answered(Fiber.join(fiber), longest)
    })
  }

  /**
   * Cancels the last statement, unless it has ended. The wait has a limit, because the client follows a cancelled `LISTEN` by `UNLISTEN`, whose
   * answer may be lost. The limit is a second longer than that of the client for a cancelled statement.
   */
  private get cancel(): Effect.Effect<unknown> {
    const { statement } = this
    if (statement === undefined) return Effect.void
    const interrupt = Effect.sync(() => statement.interruptUnsafe())
    return Effect.andThen(interrupt, Effect.timeoutOption(Fiber.await(statement), longestAnswer + 1000))
  }
}

/**
 * Keeps a resource until its connection ends. Its release would execute `UNLISTEN`. If the network has lost the connection without telling
 * either side, this would wait for an answer for ever.
 */
const endingWithConnection = <A, E>(effect: Effect.Effect<A, E, Scope.Scope>): Effect.Effect<A, E> =>
  Effect.flatMap(Scope.make(), (neverClosed) => Scope.provide(effect, neverClosed))

/**
 * Keeps a session with the server until the scope closes, and starts a new one whenever the connection was lost. Succeeds when the first
 * session has called `begun`, and fails if that session fails before. All times are those of the machine.
 */
export const keepSession = (
  session: (begun: Effect.Effect<unknown>) => Effect.Effect<void, SqlError>
): Effect.Effect<void, JournalUnavailable, Scope.Scope> =>
  Effect.gen(function* () {
    const begun = Deferred.makeUnsafe<void, JournalUnavailable>()
    let isUp = false
    const begin = Effect.suspend(() => {
      isUp = true
      return Deferred.succeed(begun, undefined)
    })
    const sessions = Effect.catch(session(begin), (error) => {
      // If only the connection was lost, the server can be reached at once.
      const wait = isUp ? 0 : pause
      isUp = false
      return Effect.andThen(Deferred.completeWith(begun, failure(error)), Effect.sleep(wait))
    })
    yield* Effect.forkScoped(Effect.forever(sessions))
    yield* Deferred.await(begun)
  }).pipe(Effect.provideService(Clock.Clock, Clock.Clock.defaultValue()))
