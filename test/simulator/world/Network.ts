/**
 * The simulated network between each process and the journal. Queries are real, but latency, outages and notifications
 * are simulated in virtual time.
 */

import { Deferred, Effect, Exit, Fiber, Latch, Layer, Record, Schedule, Scope, Semaphore } from "effect"
import * as Durable from "sluice/durable"
import { inertMembers } from "../../../src/durable/journal/inertMembers.ts"
import type { Created, Delivery, LoadedRun, Message, NewRun } from "../../../src/durable/journal/Journal.ts"
import { payloadLimitNoteName } from "../../../src/durable/journal/storedNames.ts"
import { isQuery } from "../../support/journalMembers.ts"
import { Stalls } from "./Stalls.ts"
import { clientSlot, type Journal, type Storage } from "./Storage.ts"
import type { Process, World } from "./World.ts"

type Method = (...args: ReadonlyArray<unknown>) => Effect.Effect<unknown, unknown>
type Change = Parameters<Journal["commit"]>[0]

/**
 * The callers of `Journal.own` in one process, and the scope that holds the process's ownership in the real journal.
 */
interface Membership {
  readonly owners: Set<{ readonly changed: (blocked?: number) => void; readonly lost: (() => void) | undefined }>
  scope: Scope.Closeable
}

/** Learns what the journal has stored, at the moment of storing. */
interface JournalObserver {
  loaded?(key: number, run: LoadedRun | NewRun, by: Process | undefined): void
  changed?(change: Change, by: Process | undefined): void
  sent?(message: Message, by: Process | undefined): void
  withdrawn?(run: number, n: number): void
}

const writes = new Set(["create", "commit", "revise", "send", "withdraw"])
/** No scenario has a retention period or a codec. Reading those notes takes no time, so it uses none of a seed's numbers. */
const unusedSettings = /^(retention|codec) of /
export const endedStatuses: ReadonlySet<string> = new Set(["done", "undone", "failed", "cancelled"])

/** How long a process can be unreachable before the others take over its runs, in milliseconds. */
const leaseMillis = 10_000

/**
 * Recognizes the reads with which a starting worker looks for renamed fields: its first of each fingerprint, before it
 * records its payload limit. No scenario renames a field, so they take no time, and use none of a seed's numbers.
 */
const makeRenameCheckDetector = (): ((note: string) => boolean) => {
  const seen = new Set<string>()
  return (note) => {
    const [, workflow] = /^version \d+ of (.*)/.exec(note) ?? []
    const isFirst = !seen.has(note)
    seen.add(note)
    return workflow !== undefined && isFirst && !seen.has(payloadLimitNoteName(workflow))
  }
}

export class Network {
  private readonly world: World
  private readonly storage: Storage
  private readonly members = new Map<Process, Membership>()
  /** Sends the database one query at a time, so that a scenario is deterministic. */
  private readonly turn = Semaphore.makeUnsafe(1)
  private readonly oneTransaction = Semaphore.makeUnsafe(1)
  private readonly ending = Latch.makeUnsafe()
  readonly observers: Array<JournalObserver> = []
  readonly stalls: Stalls
  /** The periods in which a write, or its answer, was held back. */
  readonly slowWrites: Array<{ readonly from: number; readonly to: number }> = []
  /** The slow reads that a stopped run had to wait for before it could store its last step. */
  private readonly slowStops: Array<{ readonly from: number; readonly to: number }> = []
  /** The runs whose latest commit was rejected because of a cancellation. */
  private readonly rejectedRuns = new Set<unknown>()
  private readonly terminatedRuns = new Set<unknown>()
  private reads = 0
  /** The periods in which the journal was slow, locked or unreachable, for one process or for all. */
  private readonly delays: Array<{ readonly from: number; readonly to: number; readonly only: Process | undefined }> =
    []
  private outage = { from: 0, to: Number.NEGATIVE_INFINITY }

  constructor(world: World, storage: Storage) {
    this.world = world
    this.storage = storage
    this.stalls = new Stalls(world)
  }

  /** If a process died now, anything it learned since this time might be missing from the journal. */
  get unwrittenSince(): number {
    // A write may have been queued behind a slow one, which may itself have been queued.
    const holdUps = [...this.slowWrites, ...this.slowStops].sort((one, other) => one.from - other.from)
    return holdUps.reduceRight(
      (since, { from, to }) => (to >= since ? Math.min(since, from - 1000) : since),
      this.isRecovering ? this.outage.from : this.world.now - 1000
    )
  }

  /** Returns the journal as seen by a process. If no process is given, the connection is immune to outages. */
  connect(process?: Process): Layer.Layer<Journal> {
    const real = this.storage.journals[process?.slot ?? clientSlot]!
    const members = { ...real, address: undefined, shortcuts: undefined, inTransaction: inertMembers.inTransaction }
    const isRenameCheck = makeRenameCheckDetector()
    const wrap = (member: unknown, name: string): unknown => {
      if (!isQuery(member)) return member
      if (Effect.isEffect(member)) return this.read(process, member as Effect.Effect<unknown>)
      if (typeof member !== "function") return Record.map(member as Record<string, unknown>, wrap)
      const wrapped = (...args: ReadonlyArray<unknown>) => {
        // Every journal member is an Effect that needs no services, a function that returns one, or a record of such
        // members.
        // Without a `taker`, every run is claimed through `take`.
        const call = Effect.map((member as Method)(...(name === "send" ? args.slice(0, 2) : args)), (result) => {
          this.report(name, args, result, process)
          return result
        })
        if (name === "note" && unusedSettings.test(String(args[0]))) return this.readInstantly(call)
        // Only the CLI needs the definition that a worker stores if it closes before it has owned runs.
        if (name === "replaceNote" && String(args[0]).startsWith("version ")) return Effect.succeed(false)
        if (name === "replaceNote" && String(args[0]).includes(`Jobs${this.world.suffix}`))
          return this.read(process, Effect.tap(call, this.recordJobStored))
        if (name === "note" && isRenameCheck(String(args[0]))) return this.readInstantly(call)
        return writes.has(name)
          ? this.write(process, name, args[0], call)
          : this.read(process, call, this.holdsUpStop(name, args[0]))
      }
      return wrapped
    }
    return Layer.succeed(Durable.Journal, {
      // Each wrapper has the same parameters and result as the real member.
      ...(Record.map<string, unknown, unknown>(members, wrap) as unknown as Journal),
      // `within` needs no wrapper, because it only encloses calls to other members, which are wrapped.
      within: real.within,
      awaitEnd: (run) => this.awaitEnd(real, run),
      own: (changed, lost) => this.own(process!, { changed, lost })
    })
  }

  /** Whether a process may be unaware of a recent write, because it could not read the journal in time. */
  mayDelayNews(process: Process, at = this.world.now): boolean {
    return this.delays.some(({ from, only = process, to }) => only === process && from <= at && at < to)
  }

  /** Returns an upper bound on how long the journal was slow or down within a period. */
  delayWithin(start: number, end = this.world.now): number {
    return this.delays.reduce((sum, { from, to }) => sum + Math.max(0, Math.min(to, end) - Math.max(from, start)), 0)
  }

  /** Whether a write is being held back, so that the runs only seem to be idle. */
  get isStalled(): boolean {
    return this.slowWrites.some(({ to }) => to >= this.world.now)
  }

  /** A run reads its inbox to learn why a commit was rejected, and a terminated run reads `toUndo` to stop its children. */
  private holdsUpStop(name: string, runs: unknown): boolean {
    if (name === "inbox") return [runs].flat().some((run) => this.rejectedRuns.has(run))
    return name === "toUndo" && this.terminatedRuns.has(runs)
  }

  /** A process needs up to a second more to catch up. */
  private delayNews(millis: number, only?: Process): void {
    this.delays.push({ from: this.world.now, to: this.world.now + millis + 1000, only })
  }

  /** The casts follow the signature of the journal's method `name`. */
  private report(name: string, [argument, n]: ReadonlyArray<unknown>, result: unknown, by: Process | undefined): void {
    const isWritten = name === "revise" ? result : name === "commit" && (result === "Written" || result === "Due")
    const sent = name === "send" ? (result as Delivery) : undefined
    if (name === "commit") this.rejectedRuns[result === "Told" ? "add" : "delete"]((argument as Change).run)
    if (sent?._tag === "Sent" && sent.message.kind === "terminate") this.terminatedRuns.add(sent.message.run)
    if (isWritten && endedStatuses.has((argument as Change).standing?.status ?? ""))
      this.terminatedRuns.delete((argument as Change).run)
    for (const observer of this.observers) {
      if (name === "create" && (result as Created).isNew)
        observer.loaded?.((result as Created).key, argument as NewRun, by)
      if (name === "take") for (const run of result as ReadonlyArray<LoadedRun>) observer.loaded?.(run.key, run, by)
      if (isWritten) observer.changed?.(argument as Change, by)
      if (sent?._tag === "Sent") observer.sent?.(sent.message, by)
      if (name === "withdraw" && result) observer.withdrawn?.(argument as number, n as number)
    }
  }

  /** Releases a process's runs, as a database server does when the connection closes. */
  release(process: Process): Effect.Effect<void> {
    return Effect.suspend(() => {
      const member = this.members.get(process)
      this.members.delete(process)
      process.isOut = true
      if (this.isRecovering) process.losses.push({ from: this.outage.from, to: this.world.now })
      return member === undefined ? Effect.void : this.leave(member)
    })
  }

  /** Waits for any open transaction to end, and then releases all runs. */
  readonly releaseAll = this.oneTransaction.withPermits(1)(
    Effect.suspend(() => Effect.forEach([...this.members.keys()], (process) => this.release(process)))
  )

  /** Makes the journal unreachable for all processes for a while. No process loses its runs. */
  fail(millis: number): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      const { now } = this.world
      this.outage = { from: this.unwrittenSince, to: Math.max(this.outage.to, now + millis) }
      this.delayNews(millis + 1000)
      this.world.forget(millis + 2000)
      yield* Effect.sleep(millis)
      this.notify()
    })
  }

  /**
   * Disconnects one process from the journal for longer than its lease. Its handlers keep running while other processes
   * take over its runs.
   */
  cutOff(process: Process): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      const member = this.members.get(process)
      if (member === undefined || process.isCutOff) return
      process.isCutOff = true
      this.delayNews(2 * leaseMillis, process)
      this.world.forget(2 * leaseMillis)
      process.losses.push({ from: this.unwrittenSince, to: this.world.now + 2 * leaseMillis })
      yield* Effect.sleep(leaseMillis)
      process.isOut = true
      yield* this.leave(member)
      yield* Effect.sleep(leaseMillis)
      const isMember = () => process.isAlive && this.members.get(process) === member
      if (isMember()) for (const { lost } of member.owners) lost?.()
      // Check again, because a process that was shutting down has now left. Rejoining would leave a dead process
      // registered as an owner.
      if (isMember()) yield* this.join(process, member)
      process.isCutOff = process.isOut = false
      this.notify()
    })
  }

  /**
   * Makes a call inside an application transaction that stays open for 700 ms. Returns `undefined` if the journal has
   * no database.
   */
  transaction<A, E>(
    call: (journal: Layer.Layer<Journal>) => Effect.Effect<A, E>,
    end: "commit" | "rollback"
  ): Effect.Effect<A, unknown> | undefined {
    const { database, journals } = this.storage
    if (database === undefined) return undefined
    const { time } = this.world
    const [called, mayEnd] = [Deferred.makeUnsafe<void>(), Deferred.makeUnsafe<void>()]
    const whole = call(Layer.succeed(Durable.Journal, journals[clientSlot]!)).pipe(
      Effect.tap(() => Effect.andThen(Deferred.succeed(called, undefined), Deferred.await(mayEnd))),
      Effect.tap(() => (end === "commit" ? Effect.void : Effect.fail({ _tag: "RolledBack" }))),
      database.sql.withTransaction,
      Effect.ensuring(Deferred.succeed(called, undefined))
    )
    const query = <B, F>(effect: Effect.Effect<B, F>) =>
      database.isExclusive ? time.query(effect) : this.query(effect)
    const held = Effect.gen({ self: this }, function* () {
      const fiber = yield* query(Effect.tap(Effect.forkDetach(whole), () => Deferred.await(called)))
      if (database.isExclusive) this.delayNews(700)
      yield* Effect.sleep(700)
      if (database.isExclusive) this.world.unlockTimes.push(this.world.now)
      const ending = Effect.andThen(Deferred.succeed(mayEnd, undefined), Fiber.join(fiber))
      return yield* query(Effect.tap(ending, () => database.settle))
    })
    return this.oneTransaction.withPermits(1)(
      Effect.ensuring(
        database.isExclusive ? this.turn.withPermits(1)(held) : held,
        Effect.sync(() => this.notify())
      )
    )
  }

  /** Whether writes may still be pending from an outage. A failed write waits up to a second before it is retried. */
  private get isRecovering(): boolean {
    return this.world.now < this.outage.to + 2000
  }

  /** Executes a query, which completes even if the calling process dies. */
  private query<A, E>(effect: Effect.Effect<A, E>): Effect.Effect<A, E> {
    const { time } = this.world
    if (this.storage.database === undefined) return Effect.andThen(Effect.yieldNow, Effect.uninterruptible(effect))
    return Effect.suspend(() => Fiber.join(time.fork(this.turn.withPermits(1)(time.query(effect)))))
  }

  /** Even a read without latency must stop virtual time while a real database answers it. */
  private readInstantly<A, E>(effect: Effect.Effect<A, E>): Effect.Effect<A, E> {
    return this.storage.database === undefined ? effect : this.query(effect)
  }

  private reach(process: Process | undefined): Effect.Effect<void, Durable.JournalUnavailable> {
    return Effect.suspend(() =>
      process !== undefined && (process.isCutOff || this.world.now < this.outage.to)
        ? Effect.fail(new Durable.JournalUnavailable({ reason: "The network is down" }))
        : Effect.void
    )
  }

  private read(process: Process | undefined, call: Effect.Effect<unknown, unknown>, holdsUpStop = false) {
    // After a failed read, `Durable.once` pauses in real time, which virtual time would not wait for. So make its read
    // wait out the outage instead of failing.
    const hanging = () => Fiber.join(this.world.fork(Effect.retry(this.reach(process), Schedule.spaced(500))))
    const reached = Effect.catchIf(this.reach(process), () => process!.isBooking, hanging)
    return Effect.andThen(
      reached,
      Effect.tap(this.query(call), () => this.answer(process, holdsUpStop))
    )
  }

  private readonly recordJobStored = Effect.sync(() => {
    this.world.jobStoredAt ??= this.world.now
  })

  /** Simulates the latency of a read's response. */
  private answer(process: Process | undefined, holdsUpStop: boolean): Effect.Effect<void> {
    const { lag, slowReads } = this.world.life
    if (process === undefined || process.isBooking) return Effect.void
    if (slowReads && process.slot !== clientSlot && this.reads < 20 * slowReads && ++this.reads % slowReads === 0) {
      this.world.log("the answer to a read is slow")
      this.delayNews(8000)
      if (holdsUpStop) this.slowStops.push({ from: this.world.now, to: this.world.now + 8000 })
      return Effect.sleep(8000)
    }
    return lag ? Effect.sleep(lag / 5) : Effect.void
  }

  private write(process: Process | undefined, name: string, argument: unknown, call: Effect.Effect<unknown, unknown>) {
    const { world } = this
    const isByWorker = process !== undefined && process.slot !== clientSlot
    const lag = world.life.lag ? Effect.sleep(world.life.lag) : Effect.yieldNow
    // The first argument of `commit` and `revise` is a `Change`.
    const change = name === "commit" || name === "revise" ? (argument as Change) : undefined
    const settle = (name === "revise" && this.storage.database?.settle) || Effect.void
    const written = Effect.sync(() => this.notify(process, change))
    return Effect.gen({ self: this }, function* () {
      if (isByWorker) world.onMoment("write", world.step, process)
      const [beforeMillis, afterMillis] = process ? this.stalls.takeDelays(isByWorker) : [0, 0]
      if (beforeMillis > 0) yield* this.holdBack(`a ${name}`, beforeMillis)
      yield* lag
      yield* this.reach(process)
      const result = yield* Fiber.join(world.fork(Effect.tap(this.query(Effect.tap(call, settle)), written)))
      if (isByWorker) world.onMoment("written", world.step, process)
      if (afterMillis > 0) yield* this.holdBack(`the answer to a ${name}`, afterMillis)
      yield* lag
      return result
    }).pipe(Effect.uninterruptible)
  }

  private holdBack(what: string, millis: number): Effect.Effect<void> {
    const { now } = this.world
    this.world.log(`${what} takes ${millis} ms`)
    this.slowWrites.push({ from: now, to: now + millis })
    this.delayNews(millis)
    return Effect.sleep(millis)
  }

  private notify(writer?: Process, change?: Change): void {
    const status = change?.standing?.status
    if (change !== undefined && status === undefined) return
    for (const [process, { owners }] of this.members)
      if (process !== writer && process.isAlive && !process.isCutOff)
        for (const { changed } of owners) changed(status === "blocked" ? change?.run : undefined)
    if (!endedStatuses.has(status ?? "")) return
    this.ending.openUnsafe()
    this.ending.closeUnsafe()
  }

  private own(process: Process, owner: Membership["owners"] extends Set<infer Owner> ? Owner : never) {
    return Effect.gen({ self: this }, function* () {
      yield* this.reach(process)
      const member = this.members.get(process) ?? { owners: new Set(), scope: Scope.makeUnsafe() }
      this.members.set(process, member)
      process.isOut = false
      yield* Effect.addFinalizer(() => {
        member.owners.delete(owner)
        return member.owners.size === 0 ? this.release(process) : Effect.void
      })
      if (member.owners.add(owner).size === 1) yield* this.join(process, member)
    }).pipe(Effect.uninterruptible)
  }

  private join({ slot }: Process, member: Membership): Effect.Effect<void> {
    member.scope = Scope.makeUnsafe()
    const owning = this.storage.journals[slot]!.own(() => {})
    // Finalizers run on the scheduler of the fiber that added them, so use a fiber that outlives the process.
    return Effect.orDie(Fiber.join(this.world.fork(this.query(Scope.provide(owning, member.scope)))))
  }

  private leave({ scope }: Membership): Effect.Effect<void> {
    const leaving = Effect.map(this.query(Scope.close(scope, Exit.void)), () => this.notify())
    return Effect.suspend(() => Fiber.join(this.world.fork(leaving)))
  }

  private awaitEnd(real: Journal, run: number): ReturnType<Journal["awaitEnd"]> {
    return Effect.gen({ self: this }, function* () {
      while (true) {
        const ending = yield* Effect.forkChild(this.ending.await, { startImmediately: true })
        const [found] = yield* this.query(real.list({}, run + 1, 1))
        if (found?.key !== run || endedStatuses.has(found.status)) return
        yield* Fiber.join(ending)
      }
    })
  }
}
