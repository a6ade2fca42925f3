/**
 * Search for due runs. A process searches as soon as there may be some and it has room. All its workflows in one journal share the search,
 * so that its cost does not grow with their number.
 */
import { Array, Cause, Effect, Latch, Record, Semaphore } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { sleepTowards } from "../../core/engine/time.ts"
import { listCacheOf } from "../encoding/lists/ListCache.ts"
import type { Journal, LoadedRun, Served } from "../journal/Journal.ts"

/** Worker of one workflow, as the search needs it. */
export interface RunConsumer {
  readonly workflow: string
  /** Versions of the runs that the worker can continue. */
  readonly versions: ReadonlyArray<number>
  readonly isStopping: boolean
  /** Number of runs that the worker can start now. */
  readonly room: number
  now(): number
  /** Executes a transfer of runs from the journal to the worker. */
  transfer<A, E>(transfer: Effect.Effect<A, E>): Effect.Effect<A, E>
  /** Decides which of the runs that were taken for the worker may start. */
  admit(runs: ReadonlyArray<LoadedRun>): Admitted
  /** Makes the next waiting suspect due. `undefined` if none may start. */
  wakeSuspect(): Effect.Effect<void> | undefined
  /** Makes a run due that another process has blocked, if the code of the worker can continue it. */
  unblock(key: number): Effect.Effect<void>
  waitFor<A>(effect: Effect.Effect<A, JournalUnavailable>): Effect.Effect<A>
}

/** Decision about taken runs. */
export interface Admitted {
  /** Returns the runs that have to wait to the journal. */
  readonly giveBack: Effect.Effect<void>
  /** Starts the other runs. */
  readonly begin: () => void
}

/** A worker that takes part in the search. */
interface Member {
  readonly consumer: RunConsumer
  /** Earliest time at which one of its runs may be due. */
  next: number
  /** Runs that other processes have blocked. The worker may have the code to continue them. */
  readonly blocked: Set<number>
}

/** Largest number of runs that a process takes from the journal at once. */
const batch = 256

/** Longest time between two searches in the journal, in milliseconds. They find due runs of which this process was not notified. */
const longestIdle = 30_000

/** Time until a process searches again for due runs that it could not take, in milliseconds: the first, and the longest. */
const [shortestPause, longestPause] = [10, 1000]

export class Poller {
  private readonly journal: Journal
  private readonly members = new Map<RunConsumer, Member>()
  /** Held by the worker whose fiber executes the search. */
  private readonly lead = Semaphore.makeUnsafe(1)
  private readonly woken = Latch.makeUnsafe()
  /** Open while the search sleeps, and nothing has woken it. */
  private readonly asleep = Latch.makeUnsafe()
  private retryAfter = shortestPause

  constructor(journal: Journal) {
    this.journal = journal
  }

  /** Starts a search for the due runs of a worker at `at`, or earlier. Default: now. */
  wake(consumer: RunConsumer, at: number = consumer.now()): void {
    const member = this.members.get(consumer)
    if (member === undefined || at >= member.next) return
    member.next = at
    this.lookAgain()
  }

  /** Starts a search for the due runs of all workers. */
  wakeAll(): void {
    for (const member of this.members.values()) member.next = Number.NEGATIVE_INFINITY
    this.lookAgain()
  }

  /** Records that another process has blocked a run. */
  addBlocked(consumer: RunConsumer, key: number): void {
    this.members.get(consumer)?.blocked.add(key)
  }

  /** Wakes the search, because a worker has room again or stops, or because the next suspect may start. */
  lookAgain(): void {
    this.asleep.closeUnsafe()
    this.woken.openUnsafe()
  }

  /** Whether the search has found no due run of a worker, and nothing has woken it since. */
  isRestingFor(consumer: RunConsumer): boolean {
    return this.asleep.isOpen() && this.members.has(consumer)
  }

  /** Waits until the search sleeps. */
  get whenAsleep(): Effect.Effect<void> {
    return this.asleep.await
  }

  /** Starts the runs of a worker when they are due, until the worker stops. */
  serve(consumer: RunConsumer): Effect.Effect<void> {
    const join = Effect.sync(() => {
      this.members.set(consumer, { consumer, next: Number.NEGATIVE_INFINITY, blocked: new Set() })
      this.lookAgain()
    })
    const leave = Effect.sync(() => this.members.delete(consumer))
    return Effect.acquireUseRelease(
      join,
      () => this.lead.withPermit(this.search(consumer)),
      () => leave
    )
  }

  /** Workers that can start runs now. */
  private get ready(): ReadonlyArray<Member> {
    return [...this.members.values()].filter(({ consumer }) => consumer.room > 0 && !consumer.isStopping)
  }

  /** Executes the search for all workers in the fiber of one of them, until that one stops. */
  private search(leader: RunConsumer): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      // The last leader may have stopped in the middle of a search, so the first one is for all workers.
      let nextForAll = Number.NEGATIVE_INFINITY
      while (!leader.isStopping) {
        // A busy worker must not put off the regular search for the others.
        if (leader.now() >= nextForAll) {
          nextForAll = leader.now() + longestIdle
          this.wakeAll()
        }
        this.woken.closeUnsafe()
        for (const { blocked, consumer } of this.ready)
          for (const run of blocked) {
            blocked.delete(run)
            yield* unlessClosed(consumer.unblock(run))
          }
        // This is repeated after each search, because another process may take the suspect first.
        const waking = leader.wakeSuspect()
        if (waking !== undefined) yield* waking
        const until = Math.min(...this.ready.map(({ next }) => next))
        if (until <= leader.now()) {
          yield* leader.waitFor(Effect.suspend(() => this.takeDue(leader)))
          continue
        }
        if (!this.woken.isOpen()) this.asleep.openUnsafe()
        const isWoken = yield* Effect.raceFirst(
          Effect.as(this.woken.await, true),
          Effect.as(sleepTowards(until, longestIdle), false)
        )
        if (!isWoken) this.wakeAll()
      }
    })
  }

  /** Takes the runs that may be due. If there are no more of them, it notes when the next one is due. */
  private takeDue(leader: RunConsumer): Effect.Effect<void, JournalUnavailable> {
    return Effect.gen({ self: this }, function* () {
      const now = leader.now()
      const members = this.ready.filter(({ next }) => next <= now)
      const consumers = members.map(({ consumer }) => consumer)
      if (consumers.length === 0) return
      const limit = limitOf(consumers)
      const taken = yield* this.take(consumers, now, limit)
      if (taken.length === limit) {
        // A worker with little room must not slow down the others.
        for (const consumer of new Set(taken))
          if (limit < batch && consumer.room > limit && !consumer.isStopping)
            yield* this.take([consumer], now, limitOf([consumer]))
        return
      }
      // A run that parks meanwhile sets its own time.
      for (const member of members) member.next = Number.POSITIVE_INFINITY
      const asked = Effect.tapError(this.journal.nextDue(servedBy(consumers)), () => Effect.sync(() => this.wakeAll()))
      const next = (yield* asked) ?? Number.POSITIVE_INFINITY
      // Another process has locked the runs that are due, or owns the journal.
      const isRefused = taken.length === 0 && next <= now
      for (const member of members)
        member.next = Math.min(member.next, isRefused ? leader.now() + this.retryAfter : next)
      this.retryAfter = isRefused ? Math.min(2 * this.retryAfter, longestPause) : shortestPause
    })
  }

  /** Takes due runs, and passes them to their workers. Returns the worker of each run. */
  private take(
    consumers: ReadonlyArray<RunConsumer>,
    now: number,
    limit: number
  ): Effect.Effect<ReadonlyArray<RunConsumer>, JournalUnavailable> {
    const taking = Effect.flatMap(listCacheOf(this.journal).take(servedBy(consumers), now, limit), (runs) => {
      const chosen = runs.map((run) => consumers.find((consumer) => serves(consumer, run))!)
      const admitted = [...new Set(chosen)].map((consumer) =>
        consumer.admit(runs.filter((_, at) => chosen[at] === consumer))
      )
      // A run may kill its process as soon as it starts. That death would count for all runs that the process still owns.
      const givenBack = Effect.forEach(admitted, ({ giveBack }) => unlessClosed(giveBack), { discard: true })
      return Effect.map(givenBack, () => {
        for (const { begin } of admitted) begin()
        return chosen
      })
    })
    return consumers.reduce((transfer, consumer) => consumer.transfer(transfer), taking)
  }
}

/** Executes an operation of a worker. A worker that has stopped interrupts its operations, but the search continues for the others. */
const unlessClosed = (operation: Effect.Effect<void>): Effect.Effect<void> =>
  Effect.catchCauseIf(operation, Cause.hasInterruptsOnly, () => Effect.void)

/** Returns the number of runs for which each of the workers has room. */
const limitOf = (consumers: ReadonlyArray<RunConsumer>): number => Math.min(batch, ...consumers.map(({ room }) => room))

const serves = ({ versions, workflow }: RunConsumer, run: LoadedRun): boolean =>
  workflow === run.workflow && versions.includes(run.version)

const servedBy = (consumers: ReadonlyArray<RunConsumer>): Served =>
  Record.map(
    Array.groupBy(consumers, ({ workflow }) => workflow),
    (same) => Array.dedupe(same.flatMap(({ versions }) => versions))
  )
