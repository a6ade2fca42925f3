/**
 * A run while this process executes it, until it parks or ends. The engine reports what happens, and the run writes it to the journal.
 */
import { Cause, DateTime, Duration, Effect, Exit, type Fiber, Function, Latch, Option, Record, Result } from "effect"
import { CompensationFailed } from "../../core/base/Errors.ts"
import { errorLine } from "../../core/base/errorLine.ts"
import { isEnded, type RunStatus } from "../../core/base/status.ts"
import type { CompletedStep, Hooks, Machine, Node, Reply, RunJournal, Transition } from "../../core/engine/model.ts"
import {
  beginningAt,
  Checkpoint,
  type Layers,
  type Leave,
  type NotesData,
  noNotes,
  type Park,
  Parked
} from "../../core/engine/run/checkpoint.ts"
import { type Frame, guardStartOf } from "../../core/engine/run/frame.ts"
import { Run } from "../../core/engine/run/Run.ts"
import { start, startUnwinding } from "../../core/engine/run/start.ts"
import { instantOf, sleepUntil } from "../../core/engine/time.ts"
import type { Watch } from "../../core/engine/watch/Observation.ts"
import type { Address, AnyEffect } from "../../core/graph/Spec.ts"
import type { RunResumed } from "../../core/types/Event.ts"
import { cellOfMessage } from "../encoding/actions.ts"
import { eventCell } from "../encoding/codecs.ts"
import {
  firstDeadlinesCell,
  type SeparateStore,
  type StoreBuffer,
  separateCell,
  writeEvents
} from "../encoding/runStore.ts"
import { withinSpan } from "../encoding/startSpan.ts"
import { PayloadNotStorable, PayloadTooLarge, StepsNotKept } from "../journal/durableErrors.ts"
import type { Change, Committed, LoadedRun, Message, Part, StatusRecord } from "../journal/Journal.ts"
import { sizeOver } from "../journal/payloadLimit.ts"
import { isWorkedOn } from "../journal/runStatus.ts"
import type { ReadableRun } from "../versions/Reader.ts"
import { stepsToUndo, terminateCallees, type UndoHost } from "./stepsToUndo.ts"
import { VisitParts } from "./VisitParts.ts"

/** The parts of the worker that one run needs. */
export interface Host extends UndoHost {
  readonly machine: Machine
  /** Whether the present code has compensations. An older version may have had some even if it has none. */
  readonly compensates: boolean
  readonly version: number
  readonly options: { readonly payloadLimit: number; readonly readBack: boolean }
  /** Observers of a run. */
  watchOf(id: string): Watch | undefined
  /** Whether the process is about to end, so that no visit may start. */
  readonly isStopping: boolean
  /** Milliseconds since the epoch. */
  now(): number
  /** Writes a change as soon as the journal is available. */
  commit(change: Change): Effect.Effect<Committed>
  /** Does the same, and continues with the result. If the change has to wait, `watching` receives that. */
  commitThen<A>(
    change: Change,
    watching: Pick<Hooks, "stalled"> | undefined,
    then: (committed: Committed) => Effect.Effect<A>
  ): Effect.Effect<A>
  /** Reads all messages that a run has not taken. */
  inboxOf(run: number): Effect.Effect<ReadonlyArray<Message>>
  /** Writes that a run does not take a signal. */
  refuse(run: Execution, message: number): void
  /** Makes sure that a run is loaded with all its signals next time. The signal for which it waits is not among the first ones. */
  takeWhole(run: number): void
  /** Schedules the writing of the events that a run keeps, in case no transition writes them before. */
  writeSoon(run: Pick<Execution, "writeEvents">): void
  /** Logs that an event could not be written. It does so once for each event name, because later events may fail, too. */
  refuseEvent(event: string, run: string, reason: string): void
  /** Lets another run execute while one only waits. */
  whileIdle<A, E>(run: number, waiting: Effect.Effect<A, E>): Effect.Effect<A, E>
}

/** The part of a change that callers of `write` provide. The run adds the rest. */
type Happened = Pick<Change, "next" | "standing" | "taken" | "parts" | "settled" | "cells">

/** Changes of a migration to the input, the store and the inbox. */
export interface Migrated extends Pick<Change, "input" | "cells" | "taken"> {
  /** Store keys whose values a process with the old version of the run cannot read. */
  readonly separateKeys: ReadonlySet<string>
}

/** Reason why a run stops before it parks or ends: its process stops, another process owns it, or a message says so. */
type Stop = "suspended" | "lost" | "paused" | "cancelled" | "terminated"

export class Execution implements RunJournal {
  readonly key: number
  readonly run: Run
  readonly cells: StoreBuffer
  seq: number
  /** Start of the work of the present visit, in milliseconds since the epoch. If the notes have a start, that one counts. */
  private began: number
  /** The notes of the present visit, once there is something to remember. */
  private ownNotes: Checkpoint | undefined
  /** Notes of the present visit as the journal has them. */
  private writtenNotes: string | undefined
  /** Layers of the policies of the present state. */
  private layers: Layers
  /** False if the run was loaded in a visit that waits for its start time. */
  private readonly hasBegun: boolean
  private readonly host: Host
  private readonly loaded: LoadedRun
  private readonly payload: unknown
  /** Changes of a migration, until they are written. */
  private changed: Migrated | undefined
  private status: RunStatus
  private parkedUntil = Number.POSITIVE_INFINITY
  /** Whether the journal has the run as waiting or ended. Later messages are for its next owner. */
  private isReleased = false
  /** Result of the run, once it has ended here. At an exit, it is set when the exit is written. */
  outcome: Exit.Exit<unknown, unknown> | undefined
  private stopped: Stop | undefined
  /** Opened when the run is left to another process. It is created when the first compensation starts. */
  private leaving: Latch.Latch | undefined
  /** Fiber that executes the run, once it has started. */
  fiber: Fiber.Fiber<unknown, unknown> | undefined
  /** Reason for the rollback, as it is stored. */
  private reason: string | undefined
  /** Numbers of the messages that have arrived and are not signals. */
  private readonly commands: Array<number> = []
  /** Numbers of the messages that have arrived. The same message may arrive twice: with the inbox, and by a delivery. */
  private received: Set<number> | undefined
  /** Whether the journal may have signals that the run has not received here. New signals are behind them, and wait in the journal. */
  private hasMoreSignals = false
  readonly parts: VisitParts
  /** Standing to write if the process stops during a long wait. Such a wait stays in memory if a guard has to see its end. */
  private held: StatusRecord | undefined

  constructor(
    host: Host,
    { cells, hasMoreSignals, input, payload, run: loaded }: ReadableRun,
    changed: Migrated | undefined
  ) {
    const { compensationTimeout, deadline, id, startedAt, visit } = loaded
    const { machine } = host
    this.host = host
    this.loaded = loaded
    this.changed = changed
    this.key = loaded.key
    this.status = loaded.status
    this.reason = loaded.reason
    this.seq = visit.seq
    const node = machine.nodes.get(visit.place)!
    this.layers = node.layers
    this.writtenNotes = loaded.notes
    this.ownNotes = loaded.notes === undefined ? undefined : new Checkpoint(JSON.parse(loaded.notes), node.layers)
    this.hasBegun = this.ownNotes === undefined || this.ownNotes.begun > 0 || !this.ownNotes.isPostponed
    this.began = (this.hasBegun ? undefined : this.ownNotes?.begins) ?? visit.at
    this.cells = cells
    this.payload = payload
    const settings = {
      id,
      origin: loaded.origin ?? id,
      format: loaded.origin === undefined ? (1 as const) : (2 as const),
      timeout: deadline === undefined ? undefined : Duration.millis(deadline - startedAt),
      compensationTimeout,
      journal: this
    }
    this.run = new Run(machine, node, input, settings, host.watchOf(id))
    for (const message of loaded.inbox) this.receive(message)
    this.hasMoreSignals = hasMoreSignals
    this.parts = new VisitParts(host, this, loaded, this.ownNotes?.parts ?? 0)
    this.parts.recover(loaded)
  }

  get notes(): Checkpoint {
    this.ownNotes ??= new Checkpoint(undefined, this.layers)
    return this.ownNotes
  }

  get attempt(): number {
    return this.ownNotes?.attempt ?? 0
  }

  get resumed(): RunResumed["reason"] | undefined {
    const { inbox, notes, recoveries, status, visit } = this.loaded
    if (recoveries > 0) return "recovery"
    if (visit.seq === 0 && status !== "undoing" && (notes === undefined || !this.hasBegun)) return undefined
    return inbox.length > 0 ? "message" : "time"
  }

  get firstDeadlines(): Map<string, number> {
    return this.cells.firstDeadlines
  }

  get address(): Address {
    return { journal: this.host.journal, run: this.key, priority: this.loaded.priority }
  }

  /**
   * Executes the run until it parks or ends, writes the result, and calls `over`. An interruption of the run does not interrupt the last
   * two.
   */
  work(over: () => void): Effect.Effect<void> {
    // The context of the Layer has the services that handlers need.
    const begun = Effect.suspend(() => this.begin()) as Effect.Effect<unknown, unknown>
    const { trace } = this.loaded
    const traced = trace === undefined ? begun : withinSpan(begun, trace)
    return Effect.withFiber((fiber) => {
      this.fiber = fiber
      return Effect.uninterruptibleMask((restore) =>
        Effect.flatMap(Effect.exit(restore(traced)), (exit) =>
          // Another process may own the run by then.
          Effect.map(Effect.exit(this.end(exit)), () => {
            if (this.isOver) this.outcome ??= exit
            over()
          })
        )
      )
    })
  }

  private begin(): Effect.Effect<unknown, unknown, unknown> {
    const { host, loaded, ownNotes: notes, payload, reason, run, status, stopped, timeLeft } = this
    // A run that is undone at an exit has no reason.
    if (status === "undoing")
      return reason === undefined ? start(run, payload) : startUnwinding(run, host.codecs.cause.decode(reason))
    if (stopped !== undefined && stopped !== "paused") return startUnwinding(run, Cause.interrupt())
    const isOver = timeLeft !== undefined && !Duration.isPositive(timeLeft)
    if (stopped === undefined && this.mayMiss(run.node)) return Effect.flatMap(this.readSignals, () => this.begin())
    // While a run waits, its state still hears the signals and times of its policies. It handles them at once.
    const hasNews = () => run.mailbox.has(run.node.policySignals) || notes!.hearsAt <= host.now()
    if (stopped === undefined && (isOver || notes === undefined || notes.isDue(host.now()) || hasNews())) {
      if (!this.hasBegun) run.arrive(run.node)
      return notes?.restartsTimeouts ? Effect.andThen(warnOfTimeouts(run), start(run, payload)) : start(run, payload)
    }
    const kept = { notes: loaded.notes, waitsFor: [...run.node.policySignals] }
    const written =
      stopped === undefined
        ? this.write({ standing: this.waiting(kept), ...this.withSignals(undefined, this.commands) })
        : this.pause(kept)
    return Effect.as(written, new Parked({ for: "time" }))
  }

  /** Writes the end of the run, if that is not written yet. */
  private end(exit: Exit.Exit<unknown, unknown>): Effect.Effect<void> {
    const { isReleased, stopped } = this
    if (isReleased || stopped === "lost") return Effect.void
    if (stopped === "suspended") {
      const { held, reason } = this
      if (held !== undefined) return this.write({ standing: held })
      const status = this.status === "undoing" ? "undoing" : "running"
      // The next process repeats the work, and with it the changes of the store. It does not repeat the branches that the journal has.
      if (status === "running" && !this.parts.hasKept) this.cells.settle()
      const notes = this.notesOfRestart()
      return this.write({ standing: this.standing(status, { wakeAt: this.host.now(), notes, reason }) })
    }
    if (Exit.isSuccess(exit)) {
      const ended = this.write({ standing: this.standing(this.run.node.rollsBack ? "undone" : "done") })
      // A run that was cancelled before this write does not end here. The process that takes it next undoes it.
      const due = Effect.suspend(() => this.write({ standing: this.standing("running", { wakeAt: this.host.now() }) }))
      return Effect.catchCause(ended, () => (this.isToEnd ? due : Effect.void))
    }
    const isNotUndone = exit.cause.reasons.some(isCompensationFailed)
    // A completed run is undone because its caller is undone. A run whose deadline passed on the way to its exit has failed.
    const undone = this.run.node.edges === undefined && !this.notes.isPostponed ? "undone" : "failed"
    // A run that had failed before it was cancelled has the status `failed`.
    const isCancelled = this.isToEnd && Cause.hasInterrupts(exit.cause) && !Cause.hasFails(exit.cause)
    const status = isNotUndone ? "failed" : isCancelled ? "cancelled" : undone
    const reason = this.host.codecs.cause.encode(exit.cause)
    return this.write({ standing: this.standing(status, { reason }), taken: this.commands })
  }

  /** Time at which the parked run is due again. If messages have arrived here meanwhile, it may be due at once. */
  get wakeAt(): number {
    const mayBeDue = this.hasMoreSignals || (this.received?.size ?? 0) > this.loaded.inbox.length
    return mayBeDue ? this.host.now() : this.parkedUntil
  }

  /** Whether the run has ended for good. */
  get isOver(): boolean {
    return isEnded(this.status)
  }

  /**
   * Receives a message. Returns false for a signal that the present state does not answer. A cancellation or termination interrupts the
   * run. A run that has to pause ends its visit first.
   */
  receive(message: Message): boolean {
    const { kind, n, name, payload } = message
    this.received ??= new Set()
    if (this.received.has(n) || (kind === "signal" && this.hasMoreSignals)) return true
    this.received.add(n)
    if (kind === "signal" || kind === "ask") {
      const { host, run } = this
      const read = Result.try(() => host.codecs.signal(name).decode(payload))
      // Other code has sent a signal that this code cannot read. The run is blocked for that reason when it is taken next. A sender that
      // waits for a reply gets none.
      if (kind === "signal" && Result.isFailure(read)) return true
      const signal = { name, payload: Result.getOrUndefined(read), number: n }
      const isWanted = Result.isSuccess(read) && (kind === "signal" || run.keeps(name))
      if (isWanted) {
        run.mailbox.putBack(signal)
        run.hooks?.signalled(name, signal.payload)
      } else run.dropSignal(signal)
      return isWanted
    }
    this.commands.push(n)
    this.cells.addAction(cellOfMessage(message))
    // The process that continues the run gets this message, too. A run that has to end does not pause first.
    if (kind === "ended" || this.isLeft || (kind === "pause" && this.isToEnd)) return true
    this.stopped = stops[kind]
    if (kind !== "pause") this.fiber?.interruptUnsafe()
    return true
  }

  /** Interrupts the run, because another process will continue it, or does so already. In the second case, nothing more is written. */
  leave(why: "suspended" | "lost"): void {
    if (this.stopped !== "lost") this.stopped = why
    this.leaving?.openUnsafe()
    this.fiber?.interruptUnsafe()
  }

  /** Whether the run was cancelled or terminated. */
  private get isToEnd(): boolean {
    return this.stopped === "cancelled" || this.stopped === "terminated"
  }

  get isSuspended(): boolean {
    return this.stopped === "suspended" || this.stopped === "lost"
  }

  get isLeft(): boolean {
    return this.isReleased || this.isSuspended
  }

  get timeLeft(): Duration.Duration | undefined {
    const { deadline } = this.loaded
    return deadline === undefined || this.status === "undoing" ? undefined : Duration.millis(deadline - this.host.now())
  }

  writeTransition(transition: Transition): Effect.Effect<Transition | Parked> {
    const node = this.host.machine.nodes.get(transition._tag)!
    return Effect.uninterruptibleMask((restore) => {
      const first = this.parts.undoAbandoned() ?? (this.mayMiss(node) ? this.readSignals : undefined)
      return first === undefined
        ? this.moveOn(node, transition)
        : restore(Effect.flatMap(first, () => this.writeTransition(transition)))
    })
  }

  /** Writes the next state or exit of the run, and the end of its visit. The caller is uninterruptible. */
  private moveOn(node: Node, transition: Transition): Effect.Effect<Transition | Parked> {
    const { host, parts, run } = this
    const { codecs, options, version } = host
    const { _tag: place } = transition
    const at = host.now()
    const standing = this.standingAfter(node, transition, at)
    const next = { place, payload: this.encode(transition), at, version }
    const callee = run.rollback?.adopted
    if (callee !== undefined) throw new StepsNotKept({ workflow: run.workflow, callee })
    // A cancellation or termination is taken only when the run has ended. Until then, it applies to every process.
    const commands = this.isToEnd ? [] : this.commands.splice(0)
    const isNext = transition.after === undefined && this.stopped !== "paused"
    const heard = isNext ? node.acceptedSignals : node.policySignals
    run.forget(node, heard)
    // A cancellation between the write and this code would undo the previous visit. The journal would reject that.
    const { parts: completed, taken } = this.withSignals(parts.takeCompleted(), commands)
    return this.writeThen({ next, standing, taken, parts: completed }, () => {
      this.seq++
      this.began = at
      parts.clear()
      this.ownNotes = undefined
      this.writtenNotes = undefined
      this.layers = node.layers
      this.changed = undefined
      run.commit()
      // Refuses signals that have arrived meanwhile, and that the next state does not hear. Otherwise, their senders would wait for its
      // end.
      for (const { number } of run.forget(node, heard)) host.refuse(this, number)
      const left = options.readBack ? { _tag: place, payload: codecs.payload(place).decode(next.payload) } : transition
      if (this.isOver) this.outcome = Exit.succeed(left)
      const isOnItsWay = standing === undefined || this.isOver || standing.status === "undoing"
      return isOnItsWay ? left : new Parked({ for: "transition", until: standing.wakeAt ?? at })
    })
  }

  /** Whether the journal may have signals that a state needs, and that the run has not received here. */
  private mayMiss({ needsSignals }: Node): boolean {
    return this.hasMoreSignals && needsSignals
  }

  /** Loads all signals of the run. */
  private get readSignals(): Effect.Effect<void> {
    return Effect.suspend(() => {
      // Signals that arrive meanwhile may be missing in the inbox, so `receive` has to accept them.
      this.hasMoreSignals = false
      return this.readInbox
    })
  }

  private get readInbox(): Effect.Effect<void> {
    return Effect.map(this.host.inboxOf(this.key), (inbox) => {
      for (const message of inbox) this.receive(message)
    })
  }

  /** Returns the changes for the taken signals, with their replies. Replies are written with the next change of the run, or never. */
  private withSignals(
    parts: ReadonlyArray<Part> | undefined,
    commands: ReadonlyArray<number>
  ): Pick<Change, "taken" | "parts"> {
    const { takenSignals } = this.run
    if (takenSignals.length === 0) return { taken: commands, parts }
    const replies = takenSignals.flatMap((taken) => this.writeReply(taken))
    return { taken: [...takenSignals.map(({ signal }) => signal.number), ...commands], parts: joined(parts, replies) }
  }

  private writeReply({ reply, signal }: Reply): ReadonlyArray<Part> {
    if (Option.isNone(reply)) return []
    const value = this.host.codecs.reply(signal.name).encode(reply.value)
    const name = String(signal.number)
    return [{ ...this.parts.newKey(), state: this.run.state, kind: "reply", name, value, undo: false }]
  }

  private encode({ _tag: target, payload }: Transition): string {
    let text: string
    try {
      text = this.host.codecs.payload(target).encode(payload)
    } catch (error) {
      const { id: runId, state, workflow } = this.run
      throw new PayloadNotStorable({ workflow, runId, state, target, issue: errorLine(error) })
    }
    this.checkSize(text, target, "payload")
    return text
  }

  private encodeValue(name: string, value: unknown): string {
    const text = this.host.codecs.cell(name).encode(value)
    // The store of runs of format 1 has no limit.
    if (this.run.format > 1) this.checkSize(text, name, "value")
    return text
  }

  private checkSize(text: string, target: string, kind: "payload" | "value"): void {
    const { payloadLimit: limit } = this.host.options
    const size = sizeOver(text, limit)
    if (size === undefined) return
    const { id: runId, state, workflow } = this.run
    throw new PayloadTooLarge({ workflow, runId, state, target, size, limit, kind })
  }

  /** Standing of the run after a transition; `undefined` if it continues at once in its next state. */
  private standingAfter(node: Node, { after }: Transition, at: number): StatusRecord | undefined {
    const { edges, rollsBack } = node
    const wakeAt = after === undefined ? at : instantOf(after, at)
    const isPaused = this.stopped === "paused"
    if (wakeAt > at) {
      const notes = beginningAt(wakeAt)
      const { deadline = wakeAt } = this.loaded
      return isPaused
        ? this.standing("paused", { notes })
        : this.standing("waiting", { notes, wakeAt: Math.min(wakeAt, deadline), waitsFor: [...node.policySignals] })
    }
    if (edges === undefined) return this.standing(rollsBack ? "undoing" : "done")
    if (isPaused) return this.standing("paused")
    return this.host.isStopping ? this.standing("running", { wakeAt: at }) : undefined
  }

  park(park: Park): Effect.Effect<void> {
    return Effect.suspend(() => {
      const standing = this.parkedFor(park)
      if (this.stopped === "paused") return this.pause({ notes: standing.notes })
      // Between two attempts, signals get no replies. A signal that waits for a reply from the last attempt is not kept for the next one.
      if (park.for === "retry") this.run.forget(this.run.node, this.run.node.policySignals)
      // These are the refused signals. The other signals that the attempt had taken are put back.
      return this.write({ standing, ...this.withSignals(this.parts.takeCompleted(), []) })
    })
  }

  /** Standing of the run while it waits for something. */
  private parkedFor({ for: what, hasBranches, isWoken, run: callee, signals = [], until }: Park): StatusRecord {
    const { notes, run } = this
    if (until !== undefined && (what === "retry" || what === "answer")) notes.postpone(until)
    if (isWoken === undefined) {
      // An attempt that waits continues when the run is woken. A retry waits between two attempts.
      notes.attempt = what === "retry" ? run.attempt : Math.max(0, run.attempt - 1)
      notes.begun = run.attempt
      if (hasBranches === undefined) notes.parts = this.parts.count
    }
    const waitsFor = [...signals, ...(callee === undefined ? [] : [callee])]
    return this.waiting({ notes: JSON.stringify(notes.data), waitsFor })
  }

  longWaits(frame: Frame | undefined): Leave {
    return (park) => (guardStartOf(frame) === undefined ? Effect.fail(new Parked(park)) : this.hold(park))
  }

  /** Waits in this process until an instant. If the process stops meanwhile, the wait continues in the journal. */
  private hold(park: Park): Effect.Effect<void> {
    return Effect.suspend(() => {
      this.held = this.parkedFor(park)
      const wait = sleepUntil(DateTime.makeUnsafe(park.until!))
      return Effect.map(this.host.whileIdle(this.key, wait), () => {
        this.held = undefined
        this.notes.isDue(this.host.now())
      })
    })
  }

  /** Writes that the run is paused. Signals get no replies until it continues. */
  private pause(kept: Pick<StatusRecord, "notes">): Effect.Effect<void> {
    this.run.forget(this.run.node, new Set())
    return this.write({ standing: this.standing("paused", kept), ...this.withSignals(undefined, this.commands) })
  }

  /** Standing of a run that waits until its own deadline, or the first deadline of its visit. */
  private waiting(rest: Partial<StatusRecord>): StatusRecord {
    const { deadline = Number.POSITIVE_INFINITY } = this.loaded
    return this.standing("waiting", { ...rest, wakeAt: Math.min(deadline, this.notes.end, this.notes.hearsAt) })
  }

  get begins(): number {
    return this.notes.heard?.since ?? this.began
  }

  get keptCells(): Map<string, unknown> {
    return this.cells.kept
  }

  heard(cells: ReadonlyMap<string, unknown>, answered: Reply | undefined): Effect.Effect<void> {
    return Effect.suspend(() => {
      const stored = this.cells.keep(cells, (name, value) => this.encodeValue(name, value))
      if (answered !== undefined) {
        const parts = this.writeReply(answered)
        return this.write({ taken: [answered.signal.number], parts, cells: stored })
      }
      return this.writeNotes({}, stored)
    })
  }

  get expiring(): Effect.Effect<void> {
    return Effect.suspend(() => this.writeNotes({ isExpiring: true, ...this.notes.keys }, {}))
  }

  /** Adds to the notes in the journal while the run continues. */
  private writeNotes(added: Partial<NotesData>, cells: Change["cells"]): Effect.Effect<void> {
    const notes = this.notesOfRestart(added)
    this.writtenNotes = notes
    return this.write({ standing: { ...this.standing("running", { notes }), since: this.loaded.since }, cells })
  }

  /** Returns the notes for a visit that another process has to restart: those in the journal, and the times that it has heard since. */
  private notesOfRestart(added?: Partial<NotesData>): string {
    const { notes, writtenNotes } = this
    const before: NotesData = writtenNotes === undefined ? noNotes : JSON.parse(writtenNotes)
    return JSON.stringify({ ...before, heard: notes.heard, ...added } satisfies NotesData)
  }

  unwind(cause: Cause.Cause<unknown>): Effect.Effect<boolean> {
    return Effect.gen({ self: this }, function* () {
      const { host, isLeft, key, notes, parts, run, status, stopped } = this
      if (isLeft) return false
      if (stopped === "terminated") {
        yield* terminateCallees(host, key)
        return false
      }
      const mayUndo = host.compensates || status === "undoing" || (run.rollback?.size ?? 0) > 0
      if (!mayUndo && (yield* stepsToUndo(host, key, run)).length === 0) return true
      const unwritten: Array<CompletedStep> = []
      const completed = parts.takeCompleted(unwritten)
      if (status !== "undoing") {
        // A rollback at an exit has no reason.
        if (cause.reasons.length > 0) this.reason = host.codecs.cause.encode(cause)
        // The notes are kept only if the present visit has never started.
        const putOff = notes.isPostponed ? JSON.stringify(notes.data) : undefined
        yield* this.write({
          standing: this.standing("undoing", { reason: this.reason, notes: putOff }),
          parts: completed
        })
      }
      const left = [...(yield* parts.toUndo), ...unwritten]
      if (left.length > 0) run.steps.restore(left)
      return true
    })
  }

  whileKept(undo: AnyEffect): AnyEffect {
    this.leaving ??= Latch.makeUnsafe()
    return Effect.raceFirst(undo, Effect.andThen(this.leaving.await, Effect.interrupt))
  }

  emitted(state: string, event: string, payload: unknown): void {
    const { cells, host, isLeft, run } = this
    // Work that continues after the end of its state emits no events.
    if (isLeft || state !== run.state) return
    cells.keepEvent(eventCell(event), () => this.encodeEvent(event, payload))
    host.writeSoon(this)
  }

  private encodeEvent(event: string, payload: unknown): string | undefined {
    const { host, run } = this
    try {
      return this.encodeValue(eventCell(event), payload)
    } catch (error) {
      host.refuseEvent(event, run.id, errorLine(error))
      return undefined
    }
  }

  /** Writes the last events that the run keeps, if they are not written yet. */
  get writeEvents(): Effect.Effect<void> {
    return Effect.suspend(() => {
      const { cells, host, isLeft, key, seq } = this
      const events = cells.unwritten
      const texts = isLeft ? {} : writeEvents(events)
      if (Record.isEmptyRecord(texts)) return Effect.void
      return Effect.map(host.commit({ run: key, seq, cells: texts }), (committed) => {
        // If the result is `Lost`, an earlier transition has written the events.
        if (committed === "Written") cells.forget(events)
      })
    })
  }

  private standing(status: RunStatus, rest: Partial<StatusRecord> = {}): StatusRecord {
    const wakeAt = Number.isFinite(rest.wakeAt) ? rest.wakeAt : undefined
    return { waitsFor: [], notes: undefined, reason: undefined, ...rest, status, since: this.host.now(), wakeAt }
  }

  /** Writes a change, and with it the changes of the store. The store is left out if the visit may restart before its next transition. */
  write(change: Happened): Effect.Effect<void> {
    return Effect.uninterruptible(this.writeThen(change, Function.constVoid))
  }

  /** Writes a change, and then calls `then`. The caller is uninterruptible, so nothing prevents the call. */
  private writeThen<A>(change: Happened, then: () => A): Effect.Effect<A> {
    const { cells, host, key, parts, run, seq, stopped } = this
    if (stopped === "lost") return Effect.interrupt
    const { next, standing } = change
    // Runs of an older version stay as they are until their next transition.
    const changed = next === undefined ? undefined : this.changed
    const mayBeginAgain = next === undefined && standing === undefined && this.status !== "undoing"
    const stored =
      mayBeginAgain || change.cells !== undefined
        ? change.cells
        : cells.takeWritten((name, value) => this.encodeValue(name, value), next !== undefined)
    const finished = parts.takeFinished()
    const isOver = next === undefined && standing !== undefined && standing.status !== "running"
    const failed = isOver ? parts.takeFailedGenerations() : undefined
    const written = {
      run: key,
      seq,
      next,
      standing,
      taken: joined(change.taken, changed?.taken),
      parts: joined(change.parts, failed?.parts),
      settled: joined(joined(change.settled, failed?.settled), finished),
      input: changed?.input,
      cells: changed === undefined ? this.besideOldStore(stored) : { ...changed.cells, ...stored }
    }
    return host.commitThen(written, run.hooks, (committed) => {
      if (committed === "Lost") {
        this.stopped = "lost"
        return Effect.interrupt
      }
      if (committed === "Told") {
        parts.putBack(finished)
        return Effect.andThen(this.readInbox, Effect.interrupt)
      }
      this.status = standing?.status ?? this.status
      if (standing !== undefined && !isWorkedOn(standing)) this.isReleased = true
      if (committed === "Due" && this.hasMoreSignals && seq === this.loaded.visit.seq) host.takeWhole(key)
      this.parkedUntil = committed === "Due" ? host.now() : (standing?.wakeAt ?? Number.POSITIVE_INFINITY)
      return Effect.succeed(then())
    })
  }

  /**
   * Returns changes of the store for a write without a transition. Until its next transition, a migrated run has its old version. So values
   * that processes with this version cannot read are stored separately.
   */
  private besideOldStore(stored: Change["cells"]): Change["cells"] {
    const { changed, host, seq } = this
    if (changed === undefined || stored === undefined) return stored
    const isInStore = (name: string) => name === firstDeadlinesCell || Object.hasOwn(host.machine.graph.cells, name)
    const cells = { ...changed.cells, ...Record.filter(stored, (_, name) => isInStore(name)) }
    this.changed = { ...changed, cells: { ...cells, [separateCell]: null } }
    const keys = [...changed.separateKeys]
    if (!keys.some((name) => Object.hasOwn(stored, name))) return stored
    const own = Record.filter(cells, (value, name): value is string => value !== null && changed.separateKeys.has(name))
    const separate: SeparateStore = { version: host.version, seq, keys, cells: own }
    return {
      ...Record.filter(stored, (_, name) => !changed.separateKeys.has(name)),
      [separateCell]: JSON.stringify(separate)
    }
  }
}

/** States for which this warning was logged. Many runs may wait in one state. */
const warned = new WeakSet<Node>()

const warnOfTimeouts = ({ node, workflow }: Run): Effect.Effect<void> =>
  Effect.suspend(() => {
    if (warned.has(node)) return Effect.void
    warned.add(node)
    return Effect.logWarning(
      `Several timeouts of state '${node.name}' in workflow '${workflow}' changed in one deploy, and cannot be matched to the old ones. They start again for runs that wait in this state`
    )
  })

/** Joins two lists. Each of them may be missing, and most are. */
const joined = <A>(
  one: ReadonlyArray<A> | undefined,
  other: ReadonlyArray<A> | undefined
): ReadonlyArray<A> | undefined => {
  if (other === undefined || other.length === 0) return one
  return one === undefined ? other : [...one, ...other]
}

const stops = { cancel: "cancelled", terminate: "terminated", pause: "paused" } as const

/** Whether a run has failed because a compensation did. */
export const isCompensationFailed = (reason: Cause.Reason<unknown>): boolean =>
  (Cause.isFailReason(reason) && reason.error instanceof CompensationFailed) ||
  (Cause.isDieReason(reason) && reason.defect instanceof CompensationFailed)
