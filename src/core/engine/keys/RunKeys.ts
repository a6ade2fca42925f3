/** Identity of a run and of each piece of its work. A run creates this object when it first needs its id or a key. */
import type { Cause, Effect } from "effect"
import type { CompletedStep, Keys, Node, RunJournal, Signals } from "../model.ts"
import { useEntry, isCallOfSignal, keyOfWaiting } from "../storedNames.ts"
import { asData, CalledVisits, CalleeKeys, type MatchedVisit, type KeptWork } from "./CalleeKeys.ts"
import { FinalCalls } from "./FinalCalls.ts"
import { begunAround, type Frame, guardStartOf } from "../undo/frame.ts"
import { calleeIdOf, first, type WorkId, Generations, keyOf, type Named, originOf } from "./idempotencyKeys.ts"
import { fingerprintOf, type KeyUse, type UseKind, useName, usesIn } from "./keyUses.ts"
import { presentFormat, type RunFormat } from "./RunFormat.ts"
import { makeRunId } from "./runId.ts"

/** A run, as far as its keys need it. */
interface Keyed {
  readonly seq: number
  readonly node: Node
  readonly journal: RunJournal | undefined
  readonly signals: Pick<Signals, "waitNotes">
  readonly metadata: Map<string, number>
  undoing(
    steps: ReadonlyArray<CompletedStep>,
    generations: ReadonlyArray<WorkId>,
    cause: Cause.Cause<unknown>
  ): Effect.Effect<void> | undefined
}

/** Identity that a run was given at its start. */
interface GivenIdentity {
  readonly id?: string | undefined
  readonly origin?: string | undefined
  readonly calleeKeys?: CalleeKeys | undefined
  readonly format?: RunFormat | undefined
  readonly madeFinal?: (() => void) | undefined
}

export class RunKeys implements Keys {
  private readonly run: Keyed
  private readonly given: GivenIdentity | undefined
  private ownId: string | undefined
  private ownOrigin: string | undefined = undefined
  private ownGenerations: Generations | undefined = undefined
  private called: CalledVisits | undefined = undefined
  /** Names of the uses for which the work of the present visit has read a key. */
  private read: Set<string> | undefined = undefined
  finalCalls: FinalCalls | undefined = undefined

  constructor(run: Keyed, given: GivenIdentity | undefined) {
    this.run = run
    this.given = given
    this.ownId = given?.id
  }

  get id(): string {
    this.ownId ??= makeRunId()
    return this.ownId
  }

  takeOriginAsId(): void {
    this.ownId = this.origin
  }

  get origin(): string {
    const { given } = this
    // A random id is unique by itself.
    this.ownOrigin ??=
      given?.origin === undefined
        ? given?.id === undefined
          ? this.id
          : originOf(this.id)
        : (given.calleeKeys?.called.ownOriginOf(given.origin) ?? given.origin)
    return this.ownOrigin
  }

  /** Present visit of a callee in memory that may repeat an earlier one. */
  private get kept(): MatchedVisit | undefined {
    return this.given?.calleeKeys?.at(this.run.seq)
  }

  /** Text with which the keys of the work begin. A repeated callee in memory has that of the first one. */
  get workOrigin(): string {
    return this.kept?.origin ?? this.origin
  }

  get seq(): number {
    return this.kept?.seq ?? this.run.seq
  }

  get isWatched(): boolean {
    const { journal, node } = this.run
    return journal === undefined ? this.given?.calleeKeys !== undefined : node.catches
  }

  get format(): RunFormat {
    return this.given?.format ?? presentFormat
  }

  get generations(): Generations {
    this.ownGenerations ??=
      this.kept?.generations ?? this.run.journal?.parts.undoProgress.generations ?? new Generations()
    return this.ownGenerations
  }

  /** Forgets the generations and the calls of the last visit. */
  enter(seq: number, state: string, payload: unknown): void {
    const callee = this.given?.calleeKeys
    this.ownGenerations = undefined
    this.called = undefined
    this.read = undefined
    if (callee !== undefined) callee.present = { seq, state, payload, kept: undefined }
  }

  /** Whether nothing was undone in the present visit. Most visits are so, and need no `Generations`. */
  private get isFirst(): boolean {
    return (
      this.ownGenerations === undefined &&
      this.given?.calleeKeys === undefined &&
      this.run.journal?.parts.undoProgress.generations === undefined
    )
  }

  generationOf(named: Named | undefined, frame: Frame | undefined): WorkId | undefined {
    const generation = this.generationOfCall(named, frame)
    return generation && named === undefined ? this.generations.firstOf(generation) : generation
  }

  generationOfCall(named: Named | undefined, frame: Frame | undefined): WorkId | undefined {
    const call = frame?.call?.name
    if (call !== undefined) {
      const number = Math.max(this.generations.numberOfCall(call), this.run.metadata.get(call) ?? 1)
      return { state: 1, call, number }
    }
    if (this.isFirst) return named && { state: 1, branch: named, number: 1 }
    return this.generations.now(named, guardStartOf(frame))
  }

  /** Returns the generation whose key the work has. A branch with a compensation is stored, and undone, with the generation of its callee. */
  private generationOfKey(named: Named | undefined, frame: Frame | undefined): WorkId | undefined {
    const generation = this.generationOfCall(named, frame)
    if (generation === undefined || generation.number === 1) return generation
    return named !== undefined && this.run.node.hasCompensation(named)
      ? generation
      : this.generations.firstOf(generation)
  }

  keyOf(named: Named | undefined, frame: Frame | undefined): string {
    const { journal, seq } = this.run
    // Most work belongs to a state in memory, and nothing was undone there.
    if (named === undefined && frame?.call === undefined && journal === undefined && this.isFirst)
      return `${this.origin}/${seq}`
    return this.keyAt(seq, this.generationOfKey(named, frame))
  }

  keyFor(use: KeyUse, named: Named | undefined, frame: Frame | undefined): () => string {
    const { journal, seq } = this.run
    const callee = this.given?.calleeKeys
    const visit = callee?.present
    if (visit !== undefined && visit.kept === undefined && frame?.call === undefined) {
      return () => {
        const kept = callee!.find(visit)
        return keyOf(kept.origin, kept.seq, kept.initial.firstOf(kept.initial.now(named, undefined)))
      }
    }
    const generation = this.generationOfKey(named, frame)
    return () => {
      if (journal !== undefined) this.noteUse(use, seq, generation)
      return this.keyAt(seq, generation)
    }
  }

  /** Notes what a durable run has used a key for. A retry that goes back gives the key to the same use. */
  private noteUse(use: KeyUse, seq: number, generation: WorkId = first): void {
    const { journal } = this.run
    const nameOf = (kind: UseKind) => useEntry(seq, useName(kind, generation))
    const reading = `${nameOf("catch")}/${generation.number}`
    if (use === "catch") {
      // An earlier process may have executed the work.
      const isRestarted = journal?.resumed !== undefined && journal.visit.past !== undefined && journal.visit.hasBegun
      if (!isRestarted && !this.read?.has(reading)) this.run.metadata.set(nameOf("catch"), generation.number)
      if (journal?.earlier !== undefined) this.run.metadata.set(nameOf("caught"), 1)
      return
    }
    this.read ??= new Set()
    this.read.add(reading)
    this.run.metadata.delete(nameOf("catch"))
    this.run.metadata.delete(nameOf("caught"))
    if (use !== "work") this.run.metadata.set(nameOf("input"), fingerprintOf(use.input))
  }

  writeInput(input: unknown, frame: Frame | undefined): Effect.Effect<void> | undefined {
    const { journal, seq } = this.run
    if (journal?.earlier === undefined || begunAround(frame) === undefined) return undefined
    this.noteUse({ input }, seq, this.generationOf(undefined, frame))
    return journal.writeMetadata
  }

  keysOfCallee(input: unknown, generation: WorkId = first): CalleeKeys | undefined {
    const { journal, node, seq } = this.run
    if (journal === undefined && this.given?.calleeKeys === undefined && !node.repeats) return undefined
    const oldest = generation.number === 1 ? generation : this.generations.firstOf(generation)
    return new CalleeKeys(this.calledVisits, input, () => {
      if (journal === undefined) return this.calleeIdOf(oldest)
      const fingerprint = fingerprintOf(input)
      this.run.metadata.set(useEntry(seq, useName("call", generation)), fingerprint)
      return journal.earlier?.originAt(seq, oldest, fingerprint) ?? this.calleeIdOf(oldest)
    })
  }

  /** What the callees in memory of the present visit have done, also in earlier processes. */
  get calledVisits(): CalledVisits {
    const { journal, seq } = this.run
    this.called ??=
      this.given?.calleeKeys?.called ??
      new CalledVisits(
        journal && [...(journal.earlier?.usesAt(seq) ?? []), ...usesIn(this.run.metadata, seq)],
        journal && ((name, value) => this.run.metadata.set(useEntry(seq, name), value))
      )
    return this.called
  }

  keptWork(seq: number, generation: WorkId | undefined): KeptWork | undefined {
    const kept = this.keptAt(seq, generation)
    if (kept === undefined) return undefined
    return {
      origin: kept.origin,
      seq: kept.seq,
      generation: asData(generation ?? kept.initial.now(undefined, undefined))
    }
  }

  /** Returns the write of what the callees in memory have undone; `undefined` if the journal has it. */
  writeCalled(): Effect.Effect<void> | undefined {
    const { called, run } = this
    if (!called?.isUnwritten || run.journal === undefined) return undefined
    called.isUnwritten = false
    return run.journal.writeMetadata
  }

  keyAt(seq: number, generation: WorkId | undefined): string {
    const kept = this.keptAt(seq, generation)
    if (kept !== undefined) return keyOf(kept.origin, kept.seq, generation ?? kept.initial.now(undefined, undefined))
    return this.run.journal?.earlier?.keyAt(seq, generation) ?? this.format.workKey(this.origin, seq, generation)
  }

  /** Returns the visit of a callee in memory whose keys a generation has. The function for a signal is never repeated. */
  private keptAt(seq: number, generation: WorkId | undefined): MatchedVisit | undefined {
    const call = generation?.call
    return call !== undefined && isCallOfSignal(call) ? undefined : this.given?.calleeKeys?.at(seq)
  }

  mayClaimKey(signal: number | undefined, generation: number): boolean {
    const { given, kept, run } = this
    if (kept !== undefined) return given!.calleeKeys!.called.claimKey(kept, signal !== undefined, generation)
    return generation > 1 || (run.journal?.earlier?.mayClaimKey(run.seq, signal) ?? true)
  }

  keyOfUnfinished(seq: number, generation: WorkId = first): string {
    const key = this.keyAt(seq, generation)
    if (seq !== this.run.seq || generation.call !== undefined || generation.branch !== undefined) return key
    const { firstCall } = this.run.signals.waitNotes
    return firstCall?.hasStayed && firstCall.life === generation.state ? keyOfWaiting(key) : key
  }

  calleeIdOf(generation: WorkId = first): string {
    const { kept, run } = this
    if (kept !== undefined) return calleeIdOf(kept.origin, kept.seq, generation)
    return run.journal?.parts.calleeIdOf(generation) ?? calleeIdOf(this.origin, run.seq, generation)
  }

  get outlastsVisits(): boolean {
    return this.given?.calleeKeys !== undefined
  }

  end(seq: number, generation: WorkId | undefined, isOfCallee: boolean): ReadonlyArray<WorkId> {
    const kept = this.keptAt(seq, generation)
    if (kept === undefined && seq !== this.run.seq) return []
    const ending = generation ?? kept?.initial.now(undefined, undefined) ?? first
    const { call, number } = ending
    if (call !== undefined && isCallOfSignal(call)) {
      this.run.metadata.set(call, number + 1)
      if (this.outlastsVisits) return []
    }
    const generations = kept?.generations ?? this.generations
    const ended = isOfCallee ? generations.endCall(ending) : generations.endWork(ending)
    if (kept !== undefined) this.given!.calleeKeys!.called.ended(kept, ended)
    return ended
  }

  endGeneration(generation: WorkId | undefined, cause: Cause.Cause<unknown>): Effect.Effect<void> | undefined {
    return this.run.undoing([], this.end(this.run.seq, generation, true), cause)
  }

  addFinalCall(id: string): void {
    this.finalCalls ??= new FinalCalls()
    const replaced = this.finalCalls.add(id)
    if (replaced === undefined) return
    this.run.journal?.finality.called(id, replaced)
    this.given?.madeFinal?.()
  }

  failGeneration(generation: WorkId | undefined): void {
    const ended = this.end(this.run.seq, generation, true)
    this.run.journal?.parts.undoProgress.failed(generation?.branch, ended)
  }
}
