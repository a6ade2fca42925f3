/** Data of a run in progress. */
import { type Cause, Duration, Effect, Option, type Scope } from "effect"
import { InputNotGiven } from "../../base/Errors.ts"
import type { CallOptions } from "../../graph/Spec.ts"
import { makeStore } from "../../graph/Store.ts"
import type { AnyStore } from "../../types/Store.ts"
import { StateVisit } from "../contexts.ts"
import type {
  Run as AnyRun,
  CompletedStep,
  Hooks,
  Machine,
  Node,
  Reply,
  RunFormat,
  RunJournal,
  Steps,
  Visit
} from "../model.ts"
import { Observation, type Watch } from "../watch/Observation.ts"
import type { WaitNotes } from "./checkpoint.ts"
import { annotateFailure, pathLength } from "./failurePosition.ts"
import type { Frame } from "./frame.ts"
import { guardStartOf, isDiscarded } from "./frame.ts"
import { calleeIdOf, first, type Generation, Generations, keyOf, type Named, originOf } from "./idempotencyKeys.ts"
import { Mailbox, type Received } from "./mailbox.ts"
import type { OwnFiber, Restore } from "./ownFiber.ts"
import { Rollback } from "./rollback.ts"
import { discard, endIfFailed } from "./rollbackTriggers.ts"
import { makeRunId } from "./runId.ts"

/** Marks a single step without an input. */
export const noInput = Symbol("no input")

/** Options at the start of a run. They come from a program, from a calling run, or from the owner of a durable run. */
export interface RunSettings extends Partial<CallOptions> {
  /** Journal of a durable run. */
  readonly journal?: RunJournal
  /** Storage format of the run. Default: the present format. */
  readonly format?: RunFormat
}

/** A signal that a visit has taken. */
export interface Taken extends Reply {
  readonly frame: Frame | undefined
}

/** Property of a store with the run that it belongs to. Another copy of this package can read it, too. */
const RunKey: unique symbol = Symbol.for("sluice/Run")

/** Finds the run of a context by its store, because everything else in a context may be a copy. */
export const runOf = ({ store }: { readonly store: object }): Run => (store as { readonly [RunKey]: Run })[RunKey]

/** A run in progress. */
export class Run implements AnyRun {
  readonly machine: Machine
  readonly hooks: Hooks | undefined
  readonly settings: RunSettings | undefined
  /** Present place of the run. */
  node: Node
  attempt = 0
  /** Rollback of the run; `undefined` until a step is completed. */
  rollback: Rollback | undefined = undefined
  /** Scope of the present visit; `undefined` until the first Effect that has to be awaited. */
  scope: Scope.Closeable | undefined = undefined
  /** Makes an Effect interruptible if the caller of the run is; `undefined` unless the run was started in an uninterruptible region. */
  restore: Restore | undefined = undefined
  /** Fiber in which the states execute; `undefined` until the run has to wait. */
  ownFiber: OwnFiber | undefined = undefined
  beginsAt: number | undefined = undefined
  /** Target of a delayed transition, until the run enters it. */
  private next: Node | undefined = undefined
  /** Whether the run has ended, and takes no signals. */
  private isDeaf = false
  /** Signals that the present visit has taken, and may have to put back. */
  private taken: ReadonlyArray<Taken> | undefined = undefined
  private readonly input: unknown
  private ownId: string | undefined
  private ownOrigin: string | undefined = undefined
  private ownGenerations: Generations | undefined = undefined
  private ownStore: AnyStore | undefined = undefined
  private ownMailbox: Mailbox | undefined = undefined
  private ownDeadlines: Map<string, number> | undefined = undefined
  // The last states of the run, in a ring buffer.
  private readonly passed: Array<Node>
  private passedCount = 0

  constructor(machine: Machine, start: Node, input: unknown, settings?: RunSettings, watch?: Watch) {
    this.machine = machine
    this.input = input
    this.node = start
    this.settings = settings
    this.ownId = settings?.id
    this.passed = [start]
    this.hooks = watch === undefined ? undefined : new Observation(this, watch)
  }

  get id(): string {
    this.ownId ??= makeRunId()
    return this.ownId
  }

  /** Makes the origin of the run its id, so that signals find the run. Two callees may have the same id. */
  takeOriginAsId(): void {
    this.ownId = this.origin
  }

  get origin(): string {
    const { settings } = this
    // A random id is unique by itself.
    this.ownOrigin ??= settings?.origin ?? (settings?.id === undefined ? this.id : originOf(this.id))
    return this.ownOrigin
  }

  get format(): RunFormat {
    return this.settings?.format ?? 2
  }

  get generations(): Generations {
    this.ownGenerations ??= this.journal?.parts.generations ?? new Generations()
    return this.ownGenerations
  }

  generationOf(named: Named | undefined, frame: Frame | undefined): Generation | undefined {
    // Most visits have undone nothing, and need no `Generations`.
    if (this.ownGenerations === undefined && this.journal?.parts.generations === undefined)
      return named && { state: 1, branch: named, number: 1 }
    return this.generations.now(named, guardStartOf(frame))
  }

  keyOf(named: Named | undefined, frame: Frame | undefined): string {
    // Most work belongs to a state in memory, and nothing was undone there.
    if (named === undefined && this.ownGenerations === undefined && this.settings?.journal === undefined)
      return `${this.origin}/${this.passedCount - 1}`
    return this.keyAt(this.seq, this.generationOf(named, frame))
  }

  keyAt(seq: number, generation: Generation | undefined): string {
    // In format 1, a branch has the key of its state until it is undone.
    const isShared = generation?.number === 1 && this.format === 1
    return keyOf(this.origin, seq, isShared ? { state: generation.state, number: generation.state } : generation)
  }

  calleeIdOf(generation: Generation = first): string {
    return this.journal?.parts.calleeIdOf(generation) ?? calleeIdOf(this.origin, this.seq, generation)
  }

  endGeneration(generation: Generation = first, cause: Cause.Cause<unknown>): Effect.Effect<void> | undefined {
    return this.generations.end(generation) ? this.undoing([], [generation], cause) : undefined
  }

  failGeneration(generation: Generation = first): void {
    if (this.generations.end(generation)) this.journal?.parts.failed(generation)
  }

  /**
   * Writes which steps are about to be undone, before the first compensation starts. It writes to the journal of this run, or to the
   * journal of its caller. `generations` has the generations that end with that.
   */
  undoing(
    steps: ReadonlyArray<CompletedStep>,
    generations: ReadonlyArray<Generation>,
    cause: Cause.Cause<unknown>
  ): Effect.Effect<void> | undefined {
    return this.journal === undefined
      ? this.settings?.undoing?.(cause)
      : this.journal.parts.undoing(steps, generations, cause)
  }

  /** Undoes steps of the present visit that an earlier process has left. */
  undoLeft(steps: ReadonlyArray<CompletedStep>, cause: Cause.Cause<unknown>): Effect.Effect<void> {
    this.rollback ??= new Rollback(this)
    const { compensationTimeout, rollback } = this
    return Effect.flatMap(rollback.undoLeft(steps, cause, compensationTimeout), () => endIfFailed(rollback))
  }

  /** The number of the present visit, from 0. */
  get seq(): number {
    return this.journal?.seq ?? this.passedCount - 1
  }

  get workflow(): string {
    return this.machine.graph.name
  }

  get state(): string {
    return this.node.name
  }

  get journal(): RunJournal | undefined {
    return this.settings?.journal
  }

  get hasInput(): boolean {
    return this.input !== noInput
  }

  get givenInput(): unknown {
    if (!this.hasInput) throw new InputNotGiven({ state: this.state })
    return this.input
  }

  get store(): AnyStore {
    if (this.ownStore === undefined) {
      this.ownStore = makeStore(this.machine.graph.cells, this.journal?.cells)
      Object.defineProperty(this.ownStore, RunKey, { value: this })
    }
    return this.ownStore
  }

  get mailbox(): Mailbox {
    this.ownMailbox ??= new Mailbox()
    return this.ownMailbox
  }

  get firstDeadlines(): Map<string, number> {
    this.ownDeadlines ??= this.journal?.firstDeadlines ?? new Map()
    return this.ownDeadlines
  }

  get steps(): Steps {
    this.rollback ??= new Rollback(this)
    return this.rollback
  }

  get compensationTimeout(): Duration.Duration | undefined {
    const limit = this.settings?.compensationTimeout
    return limit === undefined ? undefined : Duration.fromInputUnsafe(limit)
  }

  keeps(signal: string): boolean {
    const { answered, droppedSignals } = this.machine
    if (this.isDeaf) return !answered.has(signal) && !droppedSignals.has(signal)
    return !droppedSignals.has(signal) || this.heard.has(signal)
  }

  /** Signals that the run hears. Until the work of a state starts, these are the signals of its policies. */
  private get heard(): ReadonlySet<string> {
    const { beginsAt, next, node } = this
    return next?.policySignals ?? (beginsAt === undefined ? node.acceptedSignals : node.policySignals)
  }

  /** Notes the target of a delayed transition, and drops the signals that the policies of the target do not hear. */
  headFor(next: Node): void {
    this.next = next
    this.forget(next, next.policySignals)
  }

  /** Ends the delay of a transition. The signals that came during the delay came in no state. */
  arrive(next: Node): void {
    // A target whose policies hear signals was entered before the delay.
    this.next = next.policySignals.size === 0 ? next : undefined
    this.forget(next, next.acceptedSignals)
    this.next = undefined
  }

  /** Drops the signals that a place does not hear, unless they are kept for a later one. Returns the dropped signals. */
  forget(next: Node, heard: ReadonlySet<string>): ReadonlyArray<Received> {
    const { droppedSignals } = this.machine
    const early = next === this.node && next !== this.next ? undefined : next.early
    const names = this.ownMailbox?.names.filter(
      (name) => early?.has(name) || (droppedSignals.has(name) && !heard.has(name))
    )
    if (names === undefined || names.length === 0) return []
    const dropped = this.mailbox.drop(new Set(names))
    for (const signal of dropped) this.dropSignal(signal)
    return dropped
  }

  /** Enters a state, and returns its visit. */
  enter(node: Node, payload: unknown): Visit {
    // A run with a journal has dropped these signals together with the transition.
    if (this.ownMailbox !== undefined && this.journal === undefined)
      this.forget(node, this.beginsAt === undefined ? node.acceptedSignals : node.policySignals)
    this.node = node
    this.attempt = 0
    this.ownGenerations = undefined
    this.passed[this.passedCount++ & (pathLength - 1)] = node
    return new StateVisit(this, node, payload, 1, undefined)
  }

  frame(outer: Frame | undefined): Frame {
    if (outer !== undefined) return { outer, from: outer.from }
    // In memory, a run with a journal has the steps of its present visit only.
    return { outer, from: this.journal === undefined ? (this.rollback?.size ?? 0) : 0 }
  }

  takeSignal(names: ReadonlySet<string>, frame: Frame | undefined): Received | undefined {
    const signal = this.ownMailbox?.take(names)
    const isNoted = frame !== undefined || this.journal !== undefined || signal?.answer !== undefined
    if (signal !== undefined && isNoted) this.taken = [...(this.taken ?? []), { signal, frame, reply: Option.none() }]
    return signal
  }

  answerSignal(signal: Received, reply: unknown): void {
    this.taken = this.taken?.map((taken) => (taken.signal === signal ? { ...taken, reply: Option.some(reply) } : taken))
  }

  refuseSignal(signal: Received, reply: Option.Option<unknown>): void {
    this.waitNotes.keyHolder ??= "signal"
    this.settleSignal(signal)
    // The journal has to write the refusal. Without a frame, the signal is never put back.
    if (this.journal !== undefined) this.taken = [...(this.taken ?? []), { signal, frame: undefined, reply }]
    signal.answer?.(reply)
  }

  dropSignal(signal: Received): void {
    if (this.journal !== undefined)
      this.taken = [...(this.taken ?? []), { signal, frame: undefined, reply: Option.none() }]
    signal.answer?.(Option.none())
  }

  get waitNotes(): WaitNotes {
    const { journal, mailbox, seq } = this
    if (journal !== undefined) return journal.notes
    if (mailbox.wait?.seq !== seq) mailbox.wait = { seq }
    return mailbox.wait
  }

  claimKey(signal: number | undefined, frame: Frame | undefined): boolean {
    const { waitNotes } = this
    const { firstCall, keyHolder } = waitNotes
    const generation = this.generationOf(undefined, frame)?.state ?? 1
    if (firstCall?.life === generation) return firstCall.signal === signal
    if (signal === undefined ? keyHolder === "signal" : keyHolder !== undefined) return false
    waitNotes.firstCall = { life: generation, signal }
    return true
  }

  settleSignal(signal: Received): void {
    this.taken = this.taken?.filter((taken) => taken.signal !== signal)
  }

  discard(frame: Frame, cause: Cause.Cause<unknown>, kept?: Frame): Effect.Effect<void> | undefined {
    this.taken = this.taken?.filter((taken) => {
      const isPutBack = isDiscarded(taken.frame, frame, kept)
      if (isPutBack) this.mailbox.putBack(taken.signal)
      return !isPutBack
    })
    return this.rollback === undefined ? undefined : discard(this, this.rollback, frame, this.annotate(cause), kept)
  }

  /** Signals that the present visit has taken so far. */
  get takenSignals(): ReadonlyArray<Taken> {
    return this.taken ?? []
  }

  /** Makes the results of the present visit final, and sends the replies. The visit has chosen its transition. */
  commit(): void {
    if (this.taken !== undefined) for (const { reply, signal } of this.taken) signal.answer?.(reply)
    this.taken = undefined
  }

  /** Informs the senders of signals that the run has ended without a reply. */
  endSignals(): void {
    this.isDeaf = true
    if (this.taken !== undefined) for (const { signal } of this.taken) signal.answer?.(Option.none())
    for (const { answer } of this.ownMailbox?.drop(this.machine.answered) ?? []) answer?.(Option.none())
  }

  /** The last states that the run has entered. */
  get path(): ReadonlyArray<string> {
    const first = Math.max(0, this.passedCount - pathLength)
    return Array.from({ length: this.passedCount - first }, (_, i) => this.passed[(first + i) & (pathLength - 1)]!.name)
  }

  /** Adds the position in the run to a cause. */
  annotate(cause: Cause.Cause<unknown>): Cause.Cause<unknown> {
    return annotateFailure(cause, {
      workflow: this.workflow,
      runId: this.id,
      state: this.state,
      attempt: Math.max(1, this.attempt),
      path: this.path
    })
  }
}
