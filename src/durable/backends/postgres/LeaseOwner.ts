/**
 * Membership of a process without sessions: each statement may get another connection of the server. So the process holds no lock, and
 * asks for news in place of notifications.
 *
 * Its row has the time of its last heartbeat, by the clock of the server. It is dead when its lease has passed since then. A process with
 * sessions gets such a time, too, as soon as it has lost its locks. Earlier releases take that time for a restart of the server, and count
 * the heartbeats.
 */

import { Effect, Schedule, type Scope } from "effect"
import type { SqlError } from "effect/sql/SqlError"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { Served } from "../../journal/Journal.ts"
import { failure, isBehind, longestAnswer, longestStatement, pause } from "./connection.ts"
import { type Joined, Membership, Stay } from "./Membership.ts"
import { beats } from "./statements.ts"

/** Time between two questions for the changes of other processes, in milliseconds. */
export const pollEvery = 200

/** Longest time between two heartbeats, which also bring the rarer news, in milliseconds. */
const longestBeat = 1000

/** Largest difference between the clocks of two processes that is expected, in milliseconds. */
const mostSkew = 60_000

/** Row of a heartbeat. */
interface Beaten {
  readonly is_member: boolean
  readonly server: string | null
  /** Processes with sessions. */
  readonly others: ReadonlyArray<{ readonly n: number; readonly beats: number; readonly beats_every: number }>
  /** Runs that were blocked lately, or have set a signal aside. Each text has the key, and what tells this event from others. */
  readonly news: ReadonlyArray<string>
}

/** Row of a poll. */
interface Polled {
  readonly has_todo: boolean
  readonly has_dead: boolean
  readonly has_missing: boolean
  readonly is_due: boolean
  /** Numbers of the messages that the runs of this process have not taken. */
  readonly messages: ReadonlyArray<number>
}

export class LeaseOwner extends Membership {
  private readonly served = new Map<string, readonly [workflow: string, version: number]>()
  private messages: ReadonlySet<number> = new Set()
  private news: ReadonlySet<string> = new Set()
  /** Last number of heartbeats of each process with sessions, and the time at which it was first seen. */
  private seen: ReadonlyMap<number, { readonly beats: number; readonly at: number }> = new Map()
  /** Time of the last heartbeat. */
  private beatenAt = performance.now()
  /** Time until which this process declares no other process dead. After an outage, the others have had no chance to renew their leases. */
  private patientUntil = 0

  override serve = (served: Served): void => {
    for (const [workflow, versions] of Object.entries(served))
      for (const version of versions) this.served.set(`${version} ${workflow}`, [workflow, version])
  }

  protected get keep(): Effect.Effect<void, JournalUnavailable, Scope.Scope> {
    return Effect.gen({ self: this }, function* () {
      yield* Effect.catch(this.begin, failure)
      // The time between two calls of `work` is no outage.
      this.beatenAt = performance.now()
      const wait = Effect.timeoutOption(this.over.await, Math.min(this.interval, longestBeat))
      const beat = Effect.retry(this.beat, Schedule.spaced(pause))
      yield* Effect.forkScoped(Effect.forever(Effect.andThen(wait, beat)))
      // A call of `work` may end before a poll in the background has freed the runs of a dead process.
      yield* Effect.ignore(this.poll)
      yield* Effect.forkScoped(Effect.schedule(Effect.ignore(this.poll), Schedule.spaced(pollEvery)))
    })
  }

  /** `Row` describes the columns, and the statement has to return them. */
  private query<Row>(
    sql: string,
    parameters: ReadonlyArray<unknown> = [],
    longest = longestAnswer
  ): Effect.Effect<ReadonlyArray<Row>, SqlError> {
    return this.server.execute(sql, parameters, { longest }) as Effect.Effect<ReadonlyArray<Row>, SqlError>
  }

  private get begin(): Effect.Effect<void, SqlError> {
    return Effect.gen({ self: this }, function* () {
      this.over.closeUnsafe()
      if (this.outdated !== undefined) yield* this.query(this.sql.leaveOutdated, [this.outdated], longestStatement)
      this.outdated = undefined
      const token = crypto.randomUUID()
      const [joined] = yield* this.query<Joined>(this.sql.lease, [this.interval, token])
      this.stay = new Stay(joined!, token)
      yield* this.server.notice(joined!.server)
      this.listener.changed()
    })
  }

  private get beat(): Effect.Effect<void, SqlError> {
    return Effect.suspend(() => {
      const { stay } = this
      if (stay === undefined) return Effect.map(this.begin, () => this.bePatient())
      const workflows = [...this.served.values()].map(([workflow]) => workflow)
      const renewing = this.query<Beaten>(this.sql.renew, [stay.n, stay.lastReceipt, workflows, mostSkew])
      return Effect.catchIf(
        Effect.flatMap(renewing, ([row]) => this.beaten(stay, row!)),
        isBehind,
        () => Effect.sync(() => this.conclude(stay, "behind"))
      )
    })
  }

  private beaten(stay: Stay, { is_member, news, others, server }: Beaten): Effect.Effect<void, SqlError> {
    return Effect.gen({ self: this }, function* () {
      yield* this.server.notice(server)
      if (stay.server !== server || this.hadOutage) this.bePatient()
      const now = performance.now()
      this.beatenAt = now
      this.conclude(stay, is_member ? "all" : "nothing")
      for (const text of news) if (!this.news.has(text)) this.listener.changed(Number.parseInt(text, 10))
      this.news = new Set(news)
      const sinceWhen = (n: number, count: number) => (this.seen.get(n)?.beats === count ? this.seen.get(n)!.at : now)
      this.seen = new Map(others.map((other) => [other.n, { beats: other.beats, at: sinceWhen(other.n, other.beats) }]))
      // A frozen process keeps its locks.
      for (const { beats_every, n } of others)
        if (now >= Math.max(this.patientUntil, this.seen.get(n)!.at + beats * beats_every))
          yield* this.query(this.sql.leave, [n])
    })
  }

  private get hadOutage(): boolean {
    return performance.now() - this.beatenAt > (beats / 2) * this.interval
  }

  private bePatient(): void {
    this.patientUntil = performance.now() + (beats / 2) * this.interval
  }

  /** One statement that only reads. The workers search only if it has found something. */
  private get poll(): Effect.Effect<void, SqlError> {
    return Effect.gen({ self: this }, function* () {
      const served = [...this.served.values()]
      const columns = [served.map(([workflow]) => workflow), served.map(([, version]) => version)]
      const [found] = yield* this.query<Polled>(this.sql.poll, [this.n, ...columns])
      const { has_dead, has_missing, has_todo, is_due, messages } = found!
      // Numbers do not rise in the order of the commits.
      const fresh = messages.filter((n) => !this.messages.has(n))
      this.messages = new Set(messages)
      for (const n of this.late) if (!this.messages.has(n)) this.late.delete(n)
      for (const n of fresh) this.late.add(n)
      // Before the first search, any run may be one for this process.
      if (is_due || fresh.length > 0 || served.length === 0) this.listener.changed()
      const isPatient =
        this.hadOutage || performance.now() < this.patientUntil || this.stay?.server !== this.server.identity
      const buries = has_dead && !isPatient
      if (has_missing) yield* this.query(this.sql.miss)
      if (buries) yield* this.query(this.sql.bury, [this.n], longestStatement)
      if (has_todo) yield* this.query(this.sql.look, [], longestStatement)
      if (buries || has_todo) this.listener.changed()
    })
  }
}
