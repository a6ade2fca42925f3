/**
 * Executes the durable runs of one workflow: it takes due runs, starts new ones, and delivers messages to them.
 */
import { type Clock, Context, Effect, type Exit, Fiber, Latch, Option, Result, Scope } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { type EndedStatus, isEnded, openStatuses } from "../../core/base/status.ts"
import { count } from "../../core/base/words.ts"
import type { WorkflowParts } from "../../core/builder/Implementation.ts"
import { compile } from "../../core/engine/compile.ts"
import type { Hooks, Machine } from "../../core/engine/model.ts"
import type { Watch } from "../../core/engine/watch/Observation.ts"
import type { Observe } from "../../core/engine/watch/observers.ts"
import { withWork } from "../../core/graph/fromHandlers.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { cellOfMessage } from "../encoding/actions.ts"
import { type Codecs, codecsOf } from "../encoding/codecs.ts"
import { storeChange } from "../encoding/runStore.ts"
import type {
  Change,
  Committed,
  Created,
  Journal,
  LoadedRun,
  Message,
  NewRun,
  StatusRecord
} from "../journal/Journal.ts"
import { Listeners } from "../journal/Listeners.ts"
import { limitName } from "../journal/payloadLimit.ts"
import { blocked, hasToQueue, queued, terminated, unblocked, woken } from "../journal/runStatus.ts"
import { backoff, untilAvailable, type Waiting, whenAvailable } from "../journal/whenAvailable.ts"
import { type EndingOf, Parts } from "../versions/completedParts.ts"
import { Migrations } from "../versions/Migrations.ts"
import { type DecodedRun, type ReadableRun, Reader } from "../versions/Reader.ts"
import { EventWriter } from "./EventWriter.ts"
import { Execution, type Host, type Migrated } from "./Execution.ts"
import type { WorkerOptions } from "./options.ts"
import { describePoison } from "./PoisonRuns.ts"
import type { Admitted, Poller, Taker } from "./Poller.ts"
import { OldVisits, purge } from "./retention.ts"
import { compare, publishLimits, report, unblock, wakeChanged, warnOfOlder } from "./startUp.ts"
import { terminateCallees } from "./stepsToUndo.ts"
import { WorkerGroup } from "./WorkerGroup.ts"

/** Largest number of reasons for blocked runs that a process logs. One change of the code may block all runs. */
const mostReasons = 20

const workersOf = new WeakMap<Journal, WorkerGroup<Worker>>()

/** Time until a process checks again whether a delayed suspect may start, in milliseconds. */
const pause = 2000

/** Returns the worker of this process that executes the runs of a workflow in a journal, if there is one. */
export const workerOf = (journal: Journal, workflow: string): Worker | undefined =>
  [...(workersOf.get(journal)?.all ?? [])].find((worker) => worker.workflow === workflow)

export class Worker implements Host, Taker {
  readonly workflow: string
  readonly machine: Machine
  readonly compensates: boolean
  /** The definition with the handlers of its states. */
  private readonly graph: Graph
  readonly version: number
  readonly codecs: Codecs
  private readonly watch: Watch | undefined
  /** Observers of single runs, by run id. They receive the events of a run from the next time that this process takes it. */
  readonly observers = new Listeners<string, Observe>()
  /** Functions that receive the results of runs that end in this process, by run id. */
  readonly waiters = new Listeners<string, (exit: Exit.Exit<unknown, unknown>) => void>()
  /** Functions that are called when this process has written a change of a run, by run key. */
  readonly followers = new Listeners<number, () => void>()
  isStopping = false
  /** Whether the worker has stopped waiting for a journal that is not available. */
  private isClosed = false
  readonly journal: Journal
  readonly options: WorkerOptions
  readonly parts: Parts
  readonly migrations: Migrations
  private readonly reader: Reader
  private readonly clock: Clock.Clock
  private readonly workers: WorkerGroup<Worker>
  /** Runs effects with the services of the Layer, once it has started. */
  private fork = Effect.runForkWith(Context.empty())
  /** Runs that this process executes, by run key. */
  private readonly active = new Map<number, Execution>()
  /** Those of the active runs that only wait, by run key, with the number of their waits. */
  private readonly idle = new Map<number, number>()
  /** Whether this process may execute runs now. */
  isOwner = false
  /** Number of runs that have ended in this process, by status. */
  readonly ended: Record<EndedStatus, number> = { done: 0, undone: 0, failed: 0, cancelled: 0 }
  /** Reasons for blocked runs that this process has logged. */
  private readonly blockedFor = new Set<string>()
  readonly due: Poller
  /** Visits to delete; `undefined` if runs keep all of them. */
  private readonly oldVisits: OldVisits | undefined
  /** Keys of the runs that need all their signals when they are taken next. */
  private readonly whole = new Set<number>()
  private readonly eventWriter = new EventWriter()
  /** Names of the events of which at least one could not be written. */
  private readonly refusedEvents = new Set<string>()
  /** Number of transfers between the journal and this process that are in progress. Each has one run or several. */
  private underWay = 0
  /** Open while no transfer is in progress. */
  private readonly settled = Latch.makeUnsafe(true)
  /** Number of the first message that has arrived during a transfer, for a run that does not execute here yet. */
  private missed = Number.POSITIVE_INFINITY

  constructor(
    journal: Journal,
    { definition, shared, specs }: WorkflowParts,
    options: WorkerOptions,
    endingOf: EndingOf,
    watch: Watch | undefined,
    clock: Clock.Clock
  ) {
    this.journal = journal
    this.workflow = definition.name
    this.workers = workersOf.get(journal) ?? new WorkerGroup(journal)
    workersOf.set(journal, this.workers)
    this.due = this.workers.searchBy(clock)
    this.options = options
    this.oldVisits = options.visits === undefined ? undefined : new OldVisits(options.visits)
    const machine = compile(definition, specs, shared)
    // An older version of the code may have had compensations. The journal has the steps to undo.
    this.machine = { ...machine, compensates: true }
    this.compensates = machine.compensates || options.migrations.length > 0
    this.graph = withWork(definition, specs, shared)
    this.version = definition.version
    this.codecs = codecsOf(definition)
    this.migrations = new Migrations(definition, options.migrations, this.codecs)
    this.reader = new Reader(this.graph, this.codecs, this.migrations)
    this.parts = new Parts(specs, this.codecs, this.migrations, endingOf)
    this.watch = watch
    this.clock = clock
  }

  watchOf(id: string): Watch | undefined {
    const { clock, watch } = this
    const observers = this.observers.of(id)
    if (observers === undefined) return watch
    return { traced: false, clock, ...watch, observers: [...observers, ...(watch?.observers ?? [])] }
  }

  now(): number {
    return this.clock.currentTimeMillisUnsafe()
  }

  commit(change: Change): Effect.Effect<Committed> {
    return this.commitThen(change, undefined, Effect.succeed)
  }

  commitThen<A>(
    change: Change,
    watching: Pick<Hooks, "stalled"> | undefined,
    then: (committed: Committed) => Effect.Effect<A>
  ): Effect.Effect<A> {
    const writing = this.journal.commit(change)
    const onSuccess = (committed: Committed) => {
      // A change that only takes messages is no progress.
      if (change.next ?? change.standing ?? change.parts ?? change.settled) this.clear(change.run)
      if (change.next !== undefined) this.oldVisits?.note(change.run, change.seq + 1)
      const status = change.standing?.status
      if (status !== undefined && isEnded(status) && committed !== "Lost" && committed !== "Told") this.ended[status]++
      for (const follower of this.followers.of(change.run) ?? []) follower()
      return then(committed)
    }
    // Each transition comes here. A journal that is available costs it only one Effect.
    return Effect.matchEffect(writing, {
      onSuccess,
      onFailure: (error) =>
        Effect.flatMap(untilAvailable(this.journal, this.workflow, writing, error, this.waiting(watching)), onSuccess)
    })
  }

  /** Lets the next suspect start, if this run was a suspect and has made progress. */
  private clear(key: number): void {
    if (this.workers.suspects.clear(key)) this.due.lookAgain()
  }

  wakeSuspect(): Effect.Effect<void> | undefined {
    const next = this.workers.suspects.takeNext(this.now())
    if (next === undefined) return undefined
    // The next suspect may be a run of any workflow.
    return Effect.map(this.waitFor(this.journal.bringForward(next, this.now())), () => this.workers.wakeAll())
  }

  inboxOf(run: number): Effect.Effect<ReadonlyArray<Message>> {
    return Effect.map(this.waitFor(this.journal.inbox([run])), (inbox) =>
      inbox.flatMap((message) => this.migrations.message(message) ?? [])
    )
  }

  writeSoon(run: Execution): void {
    this.eventWriter.add(run)
  }

  refuseEvent(event: string, run: string, reason: string): void {
    if (this.refusedEvents.has(event)) return
    this.refusedEvents.add(event)
    const { workflow: name } = this
    const problem = `Event '${event}' of run '${run}' (workflow '${name}') was not stored, and the run continues`
    this.fork(Effect.logWarning(`${problem}: ${reason}`))
  }

  takeWhole(run: number): void {
    this.whole.add(run)
  }

  /**
   * Executes due runs with these services, in turn with other processes. When the scope closes, runs in progress may end their present
   * steps. The next process then continues them.
   */
  start(context: Context.Context<never>): Effect.Effect<void, never, Scope.Scope> {
    return Effect.gen({ self: this }, function* () {
      this.fork = Effect.runForkWith(context)
      const { workers, workflow: name } = this
      workers.all.add(this)
      // The turn lasts until all runs in progress are written.
      const turn = yield* Effect.acquireRelease(Scope.make(), (scope, exit) => Scope.close(scope, exit))
      yield* Effect.addFinalizer(() =>
        Effect.ensuring(
          this.stop,
          Effect.sync(() => workers.all.delete(this))
        )
      )
      const owning = Effect.gen({ self: this }, function* () {
        yield* this.waitFor(
          Scope.provide(
            this.journal.own(
              (blocked) => this.hear(blocked),
              () => this.interruptAll("lost")
            ),
            turn
          )
        )
        yield* this.waitFor(workers.skipMessages)
        this.isOwner = true
        yield* this.waitFor(this.journal.note(limitName(name), String(this.options.payloadLimit)))
        yield* this.waitFor(publishLimits(this.journal, this.graph))
        yield* Effect.forkScoped(this.wakeStale, { startImmediately: true })
        yield* Effect.forkScoped(this.review, { startImmediately: true })
        yield* Effect.forkScoped(this.waitFor(warnOfOlder(this.journal, this.graph, this.versionsHere)))
        yield* Effect.forkScoped(this.waitFor(purge(this.journal, this.graph, this.options.keep)))
        if (this.oldVisits !== undefined) yield* Effect.forkScoped(this.waitFor(this.oldVisits.trim(this.journal)))
        yield* this.due.serve(this)
      })
      yield* Effect.forkScoped(owning, { startImmediately: true })
      if (this.graph.events.some(({ keep }) => keep)) yield* Effect.forkScoped(this.eventWriter.write)
    })
  }

  /** Versions of the workflow whose runs this process takes. Other versions may have workers of their own in this process. */
  private get versionsHere(): ReadonlyArray<number> {
    return [...this.workers.all].flatMap(({ versions, workflow }) => (workflow === this.workflow ? versions : []))
  }

  /** Continues the blocked runs that the present code can, and logs the open runs. There may be many, so other runs continue meanwhile. */
  private get review(): Effect.Effect<void> {
    const { journal, options, versions, workflow } = this
    return Effect.gen({ self: this }, function* () {
      yield* this.waitFor(unblock(journal, workflow, versions, options.maxRecoveries))
      const counts = yield* this.waitFor(journal.counts(workflow, openStatuses))
      this.wake()
      yield* report(workflow, counts)
    })
  }

  /** Wakes runs whose stored waits differ from those in the present code. There may be many, so other runs continue meanwhile. */
  private get wakeStale(): Effect.Effect<void> {
    const comparing = compare(this.journal, this.graph, this.options.migrations)
    const waking = Effect.andThen(comparing, wakeChanged(this.journal, this.graph))
    return Effect.map(this.waitFor(waking), () => this.wake())
  }

  /** Writes a new run, and starts it if it is due and there is room. Returns its key, and whether its id was free. */
  create(run: Omit<NewRun, "wakeAt">, at: number, given?: DecodedRun): Effect.Effect<Created, JournalUnavailable> {
    return Effect.suspend(() => {
      const begins = this.isOwner && !this.isStopping && at <= this.now() && this.room > 0 && run.queue === undefined
      const created = Effect.map(this.journal.create({ ...run, wakeAt: begins ? undefined : at }), (created) => {
        if (created.isHeld) this.begin(asNew(created.key, run), given)
        else if (created.isNew) this.wake(at)
        return created
      })
      return begins ? this.transfer(created) : created
    })
  }

  /**
   * Transfers runs from the journal to this process, or back. No other process would continue a run that is lost on the way. So a transfer
   * cannot be interrupted, and a process that stops waits for it. Messages that arrive for these runs meanwhile are read again afterwards.
   */
  transfer<A, E>(handing: Effect.Effect<A, E>): Effect.Effect<A, E> {
    const over = () => {
      if (--this.underWay === 0) this.settled.openUnsafe()
      const first = this.missed
      this.missed = Number.POSITIVE_INFINITY
      if (Number.isFinite(first)) this.fork(this.waitFor(this.workers.readMessages(first)))
      return undefined
    }
    return Effect.uninterruptible(
      Effect.suspend(() => {
        this.underWay++
        this.settled.closeUnsafe()
        return Effect.onExitPrimitive(handing, over)
      })
    )
  }

  /** Delivers a message that is in the journal to its run. Returns `false` if the run does not execute here: it may be due then. */
  deliver(sent: Message): boolean {
    const run = this.active.get(sent.run)
    if (run === undefined) {
      if (this.underWay > 0) this.missed = Math.min(this.missed, sent.n)
      return false
    }
    const message = this.migrations.message(sent)
    if (message !== undefined && !run.receive(message)) this.refuse(run, message.n)
    return true
  }

  /** Writes that a run does not take a signal. Otherwise, a sender that expects a reply would wait until the state ends. */
  refuse(run: Execution, message: number): void {
    const refusing = Effect.suspend(() => this.commit({ run: run.key, seq: run.seq, taken: [message] }))
    // The journal may have the next visit of the run already, while `run.seq` is still that of the last one.
    const again = (committed: Committed) => committed === "Lost" && this.active.get(run.key) === run
    this.fork(Effect.repeat(refusing, { schedule: backoff, while: again }))
  }

  /** Waits while this process executes a run. */
  whenLeft(key: number): Effect.Effect<unknown> {
    return Effect.suspend(() => {
      const fiber = this.active.get(key)?.fiber
      return fiber === undefined ? Effect.void : Fiber.await(fiber)
    })
  }

  get room(): number {
    return this.options.concurrency - this.active.size + this.idle.size
  }

  /** Lets another run execute while this one only waits. This run may wait for the other one. */
  whileIdle<A, E>(run: number | undefined, waiting: Effect.Effect<A, E>): Effect.Effect<A, E> {
    if (run === undefined || !this.active.has(run)) return waiting
    const count = (more: number) =>
      Effect.sync(() => {
        const awaited = (this.idle.get(run) ?? 0) + more
        if (awaited === 0) this.idle.delete(run)
        else this.idle.set(run, awaited)
        this.clear(run)
        this.due.lookAgain()
      })
    return Effect.acquireUseRelease(
      count(1),
      () => waiting,
      () => count(-1)
    )
  }

  /** Handles a notification: another process has written a change, or has blocked the run with the key `blocked`. */
  private hear(blocked?: number): void {
    const { workers } = this
    if (blocked !== undefined) this.due.addBlocked(this, blocked)
    if (workers.listener !== this) return
    workers.wakeAll()
    if (workers.isBusy) this.fork(this.waitFor(workers.readMessages()))
  }

  /** Starts a search for due runs of this workflow at `at`, or earlier. Default: now. */
  wake(at?: number): void {
    this.due.wake(this, at)
  }

  get versions(): ReadonlyArray<number> {
    return this.migrations.versions
  }

  get isBusy(): boolean {
    return this.active.size + this.underWay > 0
  }

  admit(runs: ReadonlyArray<LoadedRun>): Admitted {
    const [begin, wait] = this.workers.suspects.admit(runs, this.now(), this.options.maxRecoveries)
    const keys = wait.map(({ key }) => key)
    return {
      giveBack: keys.length === 0 ? Effect.void : this.waitFor(this.journal.putOff(keys, this.now() + pause)),
      begin: () => {
        for (const run of begin) this.begin(run)
      }
    }
  }

  unblock(key: number): Effect.Effect<void> {
    const { workflow } = this
    const unblocking = Effect.gen({ self: this }, function* () {
      const [run] = yield* this.journal.list({ workflow, statuses: ["blocked"] }, key + 1, 1)
      if (run?.key !== key || run.recoveries > this.options.maxRecoveries) return
      if (Result.isFailure(this.reader.read({ ...run, inbox: yield* this.journal.inbox([key]) }))) return
      const standing = unblocked(run, this.now())
      if (yield* this.journal.revise({ run: key, seq: run.visit.seq, standing }, ["blocked"])) this.wake()
    })
    return this.waitFor(unblocking)
  }

  /** Continues a run that this process has taken, if the present code can. */
  private begin(loaded: LoadedRun, given?: DecodedRun, isWhole = false): void {
    const { inbox, key, recoveries, status } = loaded
    if (this.whole.delete(key)) {
      this.beginWhole(loaded)
      return
    }
    if (hasToQueue(loaded, this.now())) {
      this.leave(loaded, queued(loaded, this.now()))
      return
    }
    // A run that was cancelled or terminated does not restart its visit.
    const isToEnd = status === "blocked" && inbox.some(({ kind }) => kind === "cancel" || kind === "terminate")
    if (recoveries > this.options.maxRecoveries && !isToEnd) {
      this.block(loaded, describePoison(loaded))
      return
    }
    const read = this.reader.read(loaded, given)
    if (Result.isFailure(read)) {
      this.block(loaded, read.failure)
      return
    }
    const { hasMoreSignals, run } = read.success
    if (run.version === loaded.version) {
      this.work(read.success)
      return
    }
    const cells = storeChange(loaded.cells, run.cells, this.machine.graph.cells)
    if (this.machine.nodes.get(run.visit.place)!.edges === undefined) this.move(read.success, cells)
    else if (hasMoreSignals && !isWhole) this.beginWhole(loaded)
    else {
      const left = new Set(run.inbox.map(({ n }) => n))
      // The migration has dropped these signals, so no later version may take them.
      const taken = inbox.flatMap(({ n }) => (left.has(n) ? [] : n))
      const separateKeys = this.migrations.separateKeys(loaded.version)
      this.work(read.success, { input: run.input, cells, taken, separateKeys })
    }
  }

  /** Continues a run as soon as all its signals are loaded. */
  private beginWhole(loaded: LoadedRun): void {
    const read = Effect.map(this.waitFor(this.journal.inbox([loaded.key])), (inbox) =>
      this.begin({ ...loaded, inbox }, undefined, true)
    )
    this.fork(this.transfer(read))
  }

  /** Ends a run whose state a migration has changed into an exit, as soon as the journal has the exit. */
  private move(read: ReadableRun, cells: Change["cells"]): void {
    const { input, key, visit } = read.run
    const next = { ...visit, at: this.now() }
    const moved = Effect.map(this.commit({ run: key, seq: visit.seq, next, input, cells }), (committed) => {
      if (committed === "Lost") return
      this.work({ ...read, run: { ...read.run, visit: { ...next, seq: visit.seq + 1 }, parts: [] } })
    })
    this.fork(this.transfer(moved))
  }

  /** Executes a run. Its next transition also writes what a migration has `changed`. */
  private work(read: ReadableRun, changed?: Migrated): void {
    const { key } = read.run
    if (this.isStopping) {
      this.leave(read.run, woken(read.run, this.now()))
      return
    }
    const owned = new Execution(this, read, changed)
    this.active.set(key, owned)
    this.fork(
      owned.work(() => {
        // This process may have taken the run again already.
        if (this.active.get(key) === owned) this.active.delete(key)
        this.clear(key)
        if (owned.outcome !== undefined) this.passResult(read.run, owned.outcome)
        // Other runs of its queue may have waited for this run, and may be due.
        this.wake(read.run.queue === undefined ? owned.wakeAt : this.now())
        if (this.room === 1) this.due.lookAgain()
      })
    )
  }

  /** Passes the result of a run to its waiters. If the run has a caller, it wakes all workers, because the caller may be due. */
  private passResult({ caller, id }: LoadedRun, exit: Exit.Exit<unknown, unknown>): void {
    for (const waiter of this.waiters.of(id) ?? []) waiter(exit)
    if (caller !== undefined) this.workers.wakeAll()
  }

  /** Blocks a run that the present code cannot continue. A terminated run ends instead: nothing is undone, so it needs no code. */
  private block(run: LoadedRun, reason: string): void {
    const since = this.now()
    const isTerminated = run.inbox.some(({ kind }) => kind === "terminate")
    if (isTerminated) {
      this.fork(Effect.map(terminateCallees(this, run.key), () => this.leave(run, terminated(since), run.inbox)))
      return
    }
    this.leave(run, blocked(run, since, reason))
    if (this.blockedFor.has(reason) || this.blockedFor.size === mostReasons) return
    this.blockedFor.add(reason)
    const { workflow: name } = this
    this.fork(
      Effect.logWarning(
        `Run '${run.id}' of workflow '${name}' is blocked: ${reason}. It will not continue until this is fixed. Other runs may be blocked, too`
      )
    )
  }

  /** Returns a run to the journal with a new standing. The run may be due again, or another run may be due in its place. */
  private leave({ key, visit }: LoadedRun, standing: StatusRecord, messages: ReadonlyArray<Message> = []): void {
    const taken = messages.map(({ n }) => n)
    const cells = Object.fromEntries(messages.flatMap((message) => Object.entries(cellOfMessage(message))))
    const left = this.commit({ run: key, seq: visit.seq, standing, taken, cells })
    this.fork(this.transfer(Effect.map(left, () => this.wake())))
  }

  private get stop(): Effect.Effect<void> {
    const stopping = Effect.gen({ self: this }, function* () {
      this.isStopping = true
      this.due.lookAgain()
      if (Option.isSome(yield* Effect.timeoutOption(this.whenQuiet, this.options.stopWithin))) return
      this.isClosed = true
      const { size } = this.active
      this.interruptAll("suspended")
      const { workflow: name } = this
      if (size > 0)
        yield* Effect.logInfo(
          `Workflow '${name}' stopped with ${count(size, "run")} in progress. The next process restarts the current step of each`
        )
      yield* this.whenQuiet
    })
    return Effect.ensuring(
      stopping,
      Effect.sync(() => {
        this.isClosed = true
      })
    )
  }

  /** Interrupts all runs of this process. Another process will continue them, or does so already. */
  private interruptAll(why: "suspended" | "lost"): void {
    for (const owned of this.active.values()) owned.leave(why)
  }

  /** Waits until this process executes no run, and no transfer is in progress. */
  private get whenQuiet(): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      while (this.isBusy) {
        yield* this.settled.await
        yield* Fiber.awaitAll([...this.active.values()].flatMap(({ fiber }) => fiber ?? []))
      }
    })
  }

  /**
   * Executes an operation on the journal, and repeats it while the journal is not available. The wait is logged, and `watching` receives it
   * for the observers of the run.
   */
  waitFor<A, E, R>(
    effect: Effect.Effect<A, E | JournalUnavailable, R>,
    watching?: Pick<Hooks, "stalled">
  ): Effect.Effect<A, Exclude<E, JournalUnavailable>, R> {
    return whenAvailable(this.journal, this.workflow, effect, this.waiting(watching))
  }

  private waiting(watching: Waiting["watching"]): Waiting {
    return { watching, isClosed: () => this.isClosed }
  }
}

/** Returns a new run in the form in which the journal loads runs. */
const asNew = (key: number, run: Omit<NewRun, "wakeAt">): LoadedRun => ({
  ...run,
  key,
  isFirst: false,
  status: "running",
  since: run.startedAt,
  wakeAt: undefined,
  waitsFor: [],
  notes: undefined,
  reason: undefined,
  visit: { seq: 0, place: run.place, payload: run.payload, at: run.startedAt, version: run.version },
  cells: run.cells ?? {},
  parts: [],
  inbox: [],
  recoveries: 0
})
