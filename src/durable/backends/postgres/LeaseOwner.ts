/**
 * Keeps a process registered to execute runs when it connects through a pooler. Each statement may then use a different
 * server session, so the process cannot hold locks or receive notifications. It polls instead.
 *
 * The process stores the server time of its last heartbeat in its row's `server` column. If a whole lease passes
 * without another heartbeat, the process counts as dead. This rule also covers a directly connected process that has
 * lost its locks.
 */

import { Effect, Schedule, type Scope } from "effect"
import type { SqlError } from "effect/sql/SqlError"
import { BackgroundTask } from "../../../core/base/BackgroundTask.ts"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import {
  failOrDie,
  isLostWritesError,
  reconnectDelayMillis,
  shortQueryTimeoutMillis,
  statementTimeoutMillis
} from "./connection.ts"
import { Membership, Registration, type RegistrationRow } from "./Membership.ts"
import { fromServed } from "./rows.ts"
import { heartbeatsPerLease } from "./statements.ts"

/** How often to poll for other processes' changes when notifications are unavailable, such as behind a pooler. */
export const pollIntervalMillis = 200

/**
 * Heartbeats are at most this far apart, even with a long lease. They also report newly blocked runs, and that news
 * should arrive quickly.
 */
const maxHeartbeatIntervalMillis = 1000

const maxClockSkewMillis = 60_000

interface HeartbeatRow {
  readonly is_member: boolean
  readonly server: string | null
  /** The other processes that are not behind a pooler, each with its heartbeat count and interval. */
  readonly others: ReadonlyArray<{ readonly n: number; readonly beats: number; readonly beats_every: number }>
  /**
   * One entry for each time a run was recently blocked or could not decode a signal. An entry is the run's numeric key,
   * followed by a value that tells repeats apart.
   */
  readonly news: ReadonlyArray<string>
}

interface PollRow {
  readonly has_todo: boolean
  readonly has_dead: boolean
  readonly has_missing: boolean
  readonly due_workflows: ReadonlyArray<string>
  /** The numbers of the unhandled messages for the runs that this process is executing. */
  readonly messages: ReadonlyArray<number>
}

export class LeaseOwner extends Membership {
  private seenMessages: ReadonlySet<number> = new Set()
  private seenEvents: ReadonlySet<string> = new Set()
  private peerHeartbeats: ReadonlyMap<number, { readonly beats: number; readonly at: number }> = new Map()
  private lastHeartbeatAt = performance.now()
  /**
   * No other process is declared dead before this time, so that all processes have a chance to renew their leases after
   * an outage.
   */
  private graceUntil = 0

  protected get keepRegistered(): Effect.Effect<void, JournalUnavailable, Scope.Scope> {
    return Effect.gen({ self: this }, function* () {
      yield* Effect.catch(this.register, failOrDie)
      // Reset the heartbeat time. No heartbeats are sent between `Durable.work` calls, and that gap must not look like
      // an outage.
      this.lastHeartbeatAt = performance.now()
      const wait = Effect.timeoutOption(
        this.endedLatch.await,
        Math.min(this.heartbeatIntervalMillis, maxHeartbeatIntervalMillis)
      )
      const heartbeat = Effect.retry(this.sendHeartbeat, Schedule.spaced(reconnectDelayMillis))
      yield* new BackgroundTask("renew its lease in PostgreSQL").start(
        Effect.forever(Effect.andThen(wait, Effect.orDie(heartbeat)))
      )
      // Free the runs of dead processes now, because a short `Durable.work` call could return before the first
      // background poll.
      yield* Effect.ignore(this.poll)
      yield* new BackgroundTask("poll PostgreSQL").start(
        Effect.schedule(Effect.ignore(this.poll), Schedule.spaced(pollIntervalMillis))
      )
    })
  }

  /** The cast is unchecked, so `Row` must match the columns that the statement returns. */
  private query<Row>(
    sql: string,
    parameters: ReadonlyArray<unknown> = [],
    timeoutMillis = shortQueryTimeoutMillis
  ): Effect.Effect<ReadonlyArray<Row>, SqlError> {
    return this.server.execute(sql, parameters, { timeoutMillis }) as Effect.Effect<ReadonlyArray<Row>, SqlError>
  }

  private get register(): Effect.Effect<void, SqlError> {
    return Effect.gen({ self: this }, function* () {
      this.endedLatch.closeUnsafe()
      if (this.staleProcess !== undefined)
        yield* this.query(this.sql.removeStaleProcess, [this.staleProcess], statementTimeoutMillis)
      this.staleProcess = undefined
      const token = crypto.randomUUID()
      const [joined] = yield* this.query<RegistrationRow>(this.sql.joinWithLease, [this.heartbeatIntervalMillis, token])
      this.registration = new Registration(joined!, token)
      yield* this.server.recordIdentity(joined!.server)
      this.listener.changed()
    })
  }

  private get sendHeartbeat(): Effect.Effect<void, SqlError> {
    return Effect.suspend(() => {
      const { registration } = this
      if (registration === undefined) return Effect.map(this.register, () => this.startGracePeriod())
      const workflows = [...this.served.keys()]
      const renewing = this.query<HeartbeatRow>(this.sql.renewLease, [
        registration.n,
        registration.lastReceipt,
        workflows,
        maxClockSkewMillis
      ])
      return Effect.catchIf(
        Effect.flatMap(renewing, ([row]) => this.handleHeartbeatResult(registration, row!)),
        isLostWritesError,
        () => Effect.sync(() => this.reconcile(registration, "behind"))
      )
    })
  }

  private handleHeartbeatResult(
    registration: Registration,
    { is_member, news, others, server }: HeartbeatRow
  ): Effect.Effect<void, SqlError> {
    return Effect.gen({ self: this }, function* () {
      yield* this.server.recordIdentity(server)
      if (registration.server !== server || this.hadOutage) this.startGracePeriod()
      const now = performance.now()
      this.lastHeartbeatAt = now
      this.reconcile(registration, is_member ? "all" : "nothing")
      for (const event of news)
        if (!this.seenEvents.has(event)) this.listener.changed(Number.parseInt(event, 10), { workflows: [] })
      this.seenEvents = new Set(news)
      const firstSeenAt = (n: number, count: number) =>
        this.peerHeartbeats.get(n)?.beats === count ? this.peerHeartbeats.get(n)!.at : now
      this.peerHeartbeats = new Map(
        others.map((other) => [other.n, { beats: other.beats, at: firstSeenAt(other.n, other.beats) }])
      )
      // A frozen process still holds its locks, so it can only be detected by its heartbeats stopping.
      for (const { beats_every, n } of others)
        if (now >= Math.max(this.graceUntil, this.peerHeartbeats.get(n)!.at + heartbeatsPerLease * beats_every))
          yield* this.query(this.sql.removeProcess, [n])
    })
  }

  private get hadOutage(): boolean {
    return performance.now() - this.lastHeartbeatAt > (heartbeatsPerLease / 2) * this.heartbeatIntervalMillis
  }

  private startGracePeriod(): void {
    this.graceUntil = performance.now() + (heartbeatsPerLease / 2) * this.heartbeatIntervalMillis
  }

  private get poll(): Effect.Effect<void, SqlError> {
    return Effect.gen({ self: this }, function* () {
      const { size: servedCount } = this.served
      const columns = fromServed(Object.fromEntries(this.served))
      const [found] = yield* this.query<PollRow>(this.sql.poll, [this.n, ...columns])
      const { due_workflows, has_dead, has_missing, has_todo, messages } = found!
      // Find new messages by comparing with the previous poll. Remembering only the highest message number would miss
      // messages that commit out of order.
      const newMessages = messages.filter((n) => !this.seenMessages.has(n))
      this.seenMessages = new Set(messages)
      for (const n of this.lateMessages) if (!this.seenMessages.has(n)) this.lateMessages.delete(n)
      for (const n of newMessages) this.lateMessages.add(n)
      // The query only covers the workflows in `served`. That list is empty until the workers first look for runs, so
      // until then, always wake the workers.
      if (servedCount === 0) this.listener.changed()
      else if (due_workflows.length + newMessages.length > 0)
        this.listener.changed(undefined, { workflows: due_workflows })
      const isInGracePeriod =
        this.hadOutage || performance.now() < this.graceUntil || this.registration?.server !== this.server.identity
      const shouldEvict = has_dead && !isInGracePeriod
      if (has_missing) yield* this.query(this.sql.markMissed)
      if (shouldEvict) yield* this.query(this.sql.evictDeadProcesses, [this.n], statementTimeoutMillis)
      if (has_todo) yield* this.query(this.sql.processTodos, [], statementTimeoutMillis)
      if (!shouldEvict && !has_todo) return
      const [later] = yield* this.query<PollRow>(this.sql.poll, [this.n, ...columns])
      // Workers that began during this poll are not in `columns`.
      this.listener.changed(
        undefined,
        servedCount === this.served.size ? { workflows: later!.due_workflows } : undefined
      )
    })
  }
}
