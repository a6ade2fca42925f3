/**
 * Long-lived connections outside the pool, used to hold advisory locks and receive notifications. Every statement on
 * them has a timeout.
 */

import type * as PgConnection from "@effect/sql-pg/PgConnection"
import { Clock, Deferred, Effect, Exit, Fiber, type Queue, Scope } from "effect"
import type { SqlError } from "effect/sql/SqlError"
import { BackgroundTask } from "../../../core/base/BackgroundTask.ts"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { dieOnSelfInterruption } from "../../../core/base/selfInterruption.ts"
import { failOrDie, reconnectDelayMillis, shortQueryTimeoutMillis, withResponseTimeout } from "./connection.ts"
import type { ServerProbe } from "./ServerProbe.ts"

export class DedicatedConnection {
  private readonly connection: PgConnection.PgConnection
  /** The most recent statement. It may still be running if its caller timed out or was interrupted. */
  private statement: Fiber.Fiber<unknown, SqlError> | undefined

  private constructor(connection: PgConnection.PgConnection) {
    this.connection = connection
  }

  /**
   * Opens a connection with the journal's settings for the duration of `use`. Fails as soon as the database address
   * points to a different server, as after a failover.
   */
  static use(
    server: ServerProbe,
    use: (session: DedicatedConnection) => Effect.Effect<void, SqlError>
  ): Effect.Effect<void, SqlError> {
    return Effect.suspend(() => {
      const { connections } = server
      return Effect.scoped(
        Effect.flatMap(DedicatedConnection.open(server), (session) =>
          connections.failIfAbandoned(Effect.suspend(() => use(session)))
        )
      )
    })
  }

  private static open(server: ServerProbe): Effect.Effect<DedicatedConnection, SqlError, Scope.Scope> {
    return Effect.gen(function* () {
      let session: DedicatedConnection | undefined
      const scope = yield* Effect.acquireRelease(Scope.make(), (scope, exit) => {
        const close = Effect.andThen(session?.cancel ?? Effect.void, Scope.close(scope, Exit.void))
        // After a failure, close in the background. The driver takes 5 seconds to abandon an unanswered statement, and
        // we must reconnect before other processes declare this one dead.
        return Exit.hasFails(exit) ? Effect.forkDetach(close, { startImmediately: true }) : close
      })
      const { pin } = yield* Scope.provide(server.pools.connect, scope)
      const pinned = yield* acquireWithoutRelease(pin)
      session = new DedicatedConnection(pinned)
      yield* session.execute(server.initialize(pinned), shortQueryTimeoutMillis)
      return session
    })
  }

  query(
    sql: string,
    parameters: ReadonlyArray<unknown> = [],
    { timeoutMillis = shortQueryTimeoutMillis, prepare = true } = {}
  ): Effect.Effect<PgConnection.Result, SqlError> {
    return this.execute(this.connection.query(sql, parameters, prepare), timeoutMillis)
  }

  /** Subscribes to a notification channel for as long as this connection lasts. */
  listen(channel: string): Effect.Effect<Queue.Dequeue<PgConnection.Notification, SqlError>, SqlError> {
    return this.execute(acquireWithoutRelease(this.connection.listen(channel)), shortQueryTimeoutMillis)
  }

  private execute<A>(statement: Effect.Effect<A, SqlError>, timeoutMillis: number): Effect.Effect<A, SqlError> {
    return Effect.withFiber(({ context }) => {
      const fiber = Effect.runForkWith(context)(statement)
      this.statement = fiber
      return withResponseTimeout(Fiber.join(fiber), timeoutMillis)
    })
  }

  /**
   * Cancels the last statement if it is still running, and waits for it to stop. The wait is limited because a
   * cancelled `LISTEN` makes the driver send `UNLISTEN`, which may never be answered. The limit is one second longer
   * than the driver's own cancellation timeout.
   */
  private get cancel(): Effect.Effect<unknown> {
    const { statement } = this
    if (statement === undefined) return Effect.void
    const interrupt = Effect.sync(() => statement.interruptUnsafe())
    return Effect.andThen(interrupt, Effect.timeoutOption(Fiber.await(statement), shortQueryTimeoutMillis + 1000))
  }
}

/**
 * Acquires a resource, such as a `LISTEN` subscription, that lasts until the connection closes. We never release the
 * resource, because that would send `UNLISTEN`, which hangs forever if the network has silently dropped the connection.
 */
const acquireWithoutRelease = <A, E>(effect: Effect.Effect<A, E, Scope.Scope>): Effect.Effect<A, E> =>
  Effect.flatMap(Scope.make(), (neverClosed) => Scope.provide(effect, neverClosed))

/**
 * Runs `session` in the background until the scope closes, and restarts it whenever its connection is lost. The
 * returned Effect waits until the first session runs `markReady`, and fails if that session fails before then. Delays
 * use the real clock.
 */
export const keepConnected = (
  session: (markReady: Effect.Effect<unknown>) => Effect.Effect<void, SqlError>
): Effect.Effect<void, JournalUnavailable, Scope.Scope> =>
  Effect.gen(function* () {
    const ready = Deferred.makeUnsafe<void, JournalUnavailable>()
    let wasReady = false
    const signalReady = Effect.suspend(() => {
      wasReady = true
      return Deferred.succeed(ready, undefined)
    })
    const sessions = Effect.catch(session(signalReady), (error) => {
      // If the connection was working until now, the server is probably still up, so reconnect without a delay.
      const delayMillis = wasReady ? 0 : reconnectDelayMillis
      wasReady = false
      return Effect.andThen(Deferred.completeWith(ready, failOrDie(error)), Effect.sleep(delayMillis))
    })
    const reconnecting = Effect.tapDefect(Effect.forever(dieOnSelfInterruption(sessions)), (defect) =>
      Deferred.die(ready, defect)
    )
    yield* new BackgroundTask("stay connected to PostgreSQL").start(reconnecting)
    yield* Deferred.await(ready)
  }).pipe(Effect.provideService(Clock.Clock, Clock.Clock.defaultValue()))
