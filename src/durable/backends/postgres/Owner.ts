/**
 * Membership of this process among the owners of the runs on a server.
 *
 * Each process has a row, and two connections that hold one lock each. The first connection listens, and the second one watches another
 * process. The server frees a lock when it loses the connection. A process is dead if both locks are free, and are still free a moment
 * later. A process that has only lost its connections has a new one by then. Each process watches the one that joined before it, and the
 * first process watches the last one.
 *
 * A frozen process keeps its locks, but its row does not change. After its lease, the others declare it dead. They then own its runs, and
 * it cannot write anything.
 *
 * All these times are those of the machine, and not of the clock that the program provides.
 */
import { Clock, Effect, Latch, Predicate, Queue, type Scope } from "effect"
import type { SqlError } from "effect/sql/SqlError"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { ask, isForbidden, isUnanswered, longestAnswer, longestStatement, type Pool, pause } from "./connection.ts"
import { keepSession, Session } from "./Session.ts"
import type { Statements } from "./statements.ts"

/** Number of heartbeats within a lease. */
const beats = 10

/** Time that a process has to reconnect after the server has lost its connections, in milliseconds. */
const grace = 50

/**
 * The same time for a process of an older release, which has only one lock. On a busy machine, a new connection can take longer than
 * `grace`.
 */
const graceOfOne = 3000

/** Longest wait for a lock, in milliseconds. The server may log those that last for a second. */
const longestWait = 900

/** Largest number of remembered messages whose notification came after that of a later message. */
const mostLate = 100

/** Membership among the owners. */
interface Stay {
  readonly n: number
  /** Keys of the runs that this process owns. */
  readonly held: Set<number>
}

/** Row of another process on the server. */
interface Peer {
  readonly n: number
  readonly beats: number
  /** Interval of its heartbeats, in milliseconds. */
  readonly beats_every: number
  /** Whether the server has not been restarted since the process took its locks. */
  readonly is_known: boolean
  /** Whether the process has two locks. */
  readonly has_two: boolean
}

/** Process that this one watches. */
interface Watched extends Peer {
  /** Time of the last check, in milliseconds. */
  readonly seen: number
  /** Time without a heartbeat, in milliseconds. */
  readonly silent: number
}

/** Returns the state of another process after a further check. */
const lookAgain = (peer: Peer, last: Watched | undefined): Watched => {
  const seen = performance.now()
  if (peer.n !== last?.n) return { ...peer, seen, silent: 0 }
  // If this process or the server was frozen, too, a long time says nothing about the other process.
  const passed = Math.min(seen - last.seen, peer.beats_every)
  return {
    ...peer,
    seen,
    silent: peer.beats === last.beats ? last.silent + passed : 0,
    has_two: peer.has_two || last.has_two
  }
}

export class PostgresOwner {
  private readonly client: Pool
  private readonly sql: Statements
  private readonly schema: string
  private readonly interval: number
  private readonly changed: (blocked?: number) => void
  private readonly lost: () => void
  private stay: Stay | undefined
  /** Open when there may be another process. */
  private readonly company = Latch.makeUnsafe()
  /** Number of notifications about tasks since this process started to execute them. */
  private todos = 0
  /** Highest message number in a notification so far. `late` has the messages whose notifications came after a higher one. */
  private lastMessage = 0
  readonly late = new Set<number>()

  /**
   * `lease` is the time without a heartbeat after which a process is declared dead, in milliseconds. `changed` is called when another process
   * has written something. `lost` is called when this process was declared dead.
   */
  constructor(
    client: Pool,
    sql: Statements,
    schema: string,
    lease: number,
    changed: PostgresOwner["changed"],
    lost: () => void
  ) {
    this.client = client
    this.sql = sql
    this.schema = schema
    this.interval = Math.ceil(lease / beats)
    this.changed = changed
    this.lost = lost
  }

  /** Number of this process; `null` while it does not execute runs. */
  get n(): number | null {
    return this.stay?.n ?? null
  }

  /** Keys of the runs that this process owns; `undefined` while it does not execute runs. */
  get held(): Set<number> | undefined {
    return this.stay?.held
  }

  /** Joins the other processes until the scope closes. Joins them again whenever the connection to the server was lost. */
  readonly join: Effect.Effect<void, JournalUnavailable, Scope.Scope> = Effect.addFinalizer(() => this.leave).pipe(
    Effect.andThen(keepSession((joined) => this.listen(joined))),
    Effect.andThen(keepSession((watching) => this.watch(watching)))
  )

  /** Holds the first lock, and receives notifications, as long as the connection lasts. */
  private listen(joined: Effect.Effect<unknown>): Effect.Effect<void, SqlError> {
    return Effect.gen({ self: this }, function* () {
      const session = yield* Session.open(this.client)
      // The lock comes first: without it, others declare this process dead.
      yield* this.begin(session)
      const notifications = yield* session.listen(this.schema)
      yield* joined
      // This process got no notifications since the last session, neither of changes nor of new processes.
      this.changed()
      this.company.openUnsafe()
      const hear = Effect.map(Queue.take(notifications), ({ payload }) => this.hear(payload))
      return yield* Effect.raceFirst(Effect.forever(hear), this.beat(session))
    }).pipe(Effect.scoped)
  }

  /** Takes the first lock, for the present row of this process. If the process was declared dead, it gets a new row. */
  private begin(session: Session): Effect.Effect<void, SqlError> {
    return Effect.gen({ self: this }, function* () {
      if (this.stay !== undefined) {
        const { n } = this.stay
        const { rows } = yield* session.query(this.sql.rejoin, [n])
        if (rows[0]?.is_held === true || (rows.length > 0 && (yield* this.hold(session, n)))) return
        yield* session.query(this.sql.leave, [n], { longest: longestStatement })
      }
      this.lose()
      const { rows } = yield* session.query(this.sql.join, [this.interval])
      this.stay = { n: Number(rows[0]!.n), held: new Set() }
    })
  }

  /**
   * Takes a lock of this process, and ends the session that still holds it. The server may not notice for hours that the connection of that
   * session is lost. Returns whether this succeeded, as some servers do not let any role end a session.
   */
  private hold(session: Session, lock: number): Effect.Effect<boolean, SqlError> {
    return Effect.gen({ self: this }, function* () {
      const { rows } = yield* session.query(this.sql.holder, [lock])
      for (const { pid } of rows) yield* session.query("select pg_terminate_backend($1)", [pid])
      yield* session.query(this.sql.hold, [lock])
      return true
    }).pipe(
      Effect.catchIf(isForbidden, () =>
        // The session may be about to end.
        Effect.map(
          Effect.delay(session.query(this.sql.tryToHold, [lock]), grace),
          ({ rows }) => rows[0]?.is_held === true
        )
      )
    )
  }

  /** Writes the heartbeats of this process, until it was declared dead. */
  private beat(session: Session): Effect.Effect<void, SqlError> {
    return Effect.gen({ self: this }, function* () {
      do yield* Effect.sleep(this.interval)
      while ((yield* session.query(this.sql.beat, [this.n])).rowCount === 1)
      this.lose()
    })
  }

  /** Gives up the runs of this process, which other processes own now. */
  private lose(): void {
    if (this.stay === undefined) return
    this.stay = undefined
    // The second lock belongs to the old row: `watch` has to take a new one.
    this.company.openUnsafe()
    this.lost()
  }

  /** Executes the tasks that transactions of the program have left. Repeats this while some of their runs are locked. */
  private readonly look: Effect.Effect<void> = Effect.gen({ self: this }, function* () {
    for (let seen = 0, wait = 5; this.n !== null && seen !== this.todos; ) {
      seen = this.todos
      const looking = ask<{ is_left: boolean }>(this.client, this.sql.look)
      const [found] = yield* Effect.catch(looking, () => Effect.succeed([{ is_left: true }]))
      if (found?.is_left === false) continue
      wait = Math.min(2 * wait, longestWait)
      yield* Effect.sleep(wait)
      seen = 0
    }
    this.todos = 0
  }).pipe(Effect.provideService(Clock.Clock, Clock.Clock.defaultValue()))

  private hear(payload: string): void {
    const [sender, message] = payload.split(" ")
    // Another connection handles this notification: see `hearEnds`.
    if (sender === "ended") return
    if (sender === "todo") {
      if (++this.todos === 1) Effect.runFork(this.look)
      return
    }
    if (sender === "blocked") {
      const [, run, writer] = payload.split(" ")
      if (writer !== String(this.n)) this.changed(Number(run))
      return
    }
    const n = Number(message ?? this.lastMessage)
    const isLate = n < this.lastMessage
    this.lastMessage = Math.max(this.lastMessage, n)
    if (sender === String(this.n)) return
    if (isLate) this.late.add(n)
    // By then, the workers have read the first of these messages.
    if (this.late.size > mostLate) this.late.delete(Math.min(...this.late))
    this.company.openUnsafe()
    this.changed()
  }

  /** Holds the second lock, and watches one other process at a time, until this process was declared dead. */
  private watch(watching: Effect.Effect<unknown>): Effect.Effect<void, SqlError> {
    return Effect.gen({ self: this }, function* () {
      const { n } = this
      if (n === null) return yield* Effect.sleep(pause)
      const session = yield* Session.open(this.client)
      // Servers on Windows refuse this setting, and notice the end of this process later.
      yield* Effect.catchIf(session.query(this.sql.noticeEnd), Predicate.not(isUnanswered), () => Effect.void)
      yield* this.hold(session, -n)
      // Other processes check both locks, and may be waiting for a further process.
      yield* session.query(this.sql.appear, [n])
      yield* watching
      let peer: Watched | undefined
      while (this.n === n) {
        this.company.closeUnsafe()
        const { rows } = yield* session.query(this.sql.peer, [n])
        if (rows.length === 0) {
          yield* this.company.await
          continue
        }
        // The statement returns the columns of a `Peer`.
        peer = lookAgain(rows[0] as unknown as Peer, peer)
        const wait = Math.min(peer.beats_every, longestWait)
        yield* session.query(this.sql.awaitEnd(peer.n, wait), [], { prepare: false })
        if (peer.silent >= beats * peer.beats_every || (yield* this.hasDied(session, peer)))
          yield* session.query(this.sql.leave, [peer.n], { longest: longestStatement })
      }
    }).pipe(Effect.scoped)
  }

  /** Whether a process is dead. A process that has lost its connections gets some time to reconnect. */
  private hasDied(session: Session, peer: Watched): Effect.Effect<boolean, SqlError> {
    const look = Effect.map(session.query(this.sql.locks, [peer.n]), ({ rows }) => rows[0]!)
    return Effect.gen(function* () {
      const { listens, watches } = yield* look
      if (listens) return false
      if (watches || !peer.is_known) {
        yield* Effect.sleep(peer.is_known ? grace / 2 : Math.min(peer.beats_every, longestWait))
        return false
      }
      yield* Effect.sleep(peer.has_two ? grace : graceOfOne)
      const later = yield* look
      return !later.listens && !later.watches
    })
  }

  /** Leaves the runs of this process to the others. If the server cannot be reached, they notice the end of this process themselves. */
  private readonly leave = Effect.suspend(() => {
    const { n } = this
    this.stay = undefined
    return Effect.ignore(Effect.timeoutOption(ask(this.client, this.sql.leave, n), longestAnswer))
  })
}
