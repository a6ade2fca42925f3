/** Keys of a durable run. They continue those of earlier processes, and those of the visits that a retry has gone behind. */
import type { Effect } from "effect"
import { fingerprintOf } from "../../../core/base/sameValue.ts"
import { CalledVisits } from "../../../core/engine/keys/CalleeKeys.ts"
import {
  calleeIdOf,
  first,
  type Generations,
  generationOfCallee,
  isFirstGeneration,
  type Named,
  type WorkId
} from "../../../core/engine/keys/idempotencyKeys.ts"
import { ItemTexts } from "../../../core/engine/keys/itemNames.ts"
import { type KeyUse, type UseKind, useName, usesIn } from "../../../core/engine/keys/keyUses.ts"
import { formatOf, type RunFormat } from "../../../core/engine/keys/RunFormat.ts"
import { type Keyed, RunKeys } from "../../../core/engine/keys/RunKeys.ts"
import type { RunJournal } from "../../../core/engine/model.ts"
import { useEntry } from "../../../core/engine/storedNames.ts"
import { begunAround, type Frame } from "../../../core/engine/undo/frame.ts"
import type { EarlierVisits } from "../../encoding/earlierVisits.ts"
import { storedItems } from "../../encoding/keptItems.ts"
import type { LoadedRun } from "../../journal/Journal.ts"
import type { Finality } from "../undo/Finality.ts"
import type { VisitParts } from "../undo/VisitParts.ts"

/** The execution whose keys these are. */
interface KeyOwner extends Pick<RunJournal, "resumed" | "visit"> {
  readonly loaded: LoadedRun
  readonly parts: VisitParts
  readonly finality: Finality
  /** `undefined` unless a retry has gone behind visits of the run, or of its caller. */
  readonly earlier: EarlierVisits | undefined
  readonly writeMetadata: Effect.Effect<void>
}

export class DurableKeys extends RunKeys {
  private readonly owner: KeyOwner
  /** Names of the uses for which the work of the present visit has read a key. */
  private read: Set<string> | undefined = undefined

  constructor(run: Keyed, owner: KeyOwner) {
    const { id, origin = id } = owner.loaded
    super(run, { id, origin })
    this.owner = owner
  }

  override get format(): RunFormat {
    return formatOf(this.owner.loaded.origin)
  }

  override get isWatched(): boolean {
    return this.run.node.catches
  }

  protected override get mayRepeatCalls(): boolean {
    return true
  }

  protected override get isFirst(): boolean {
    return super.isFirst && this.owner.parts.undoProgress.value === undefined
  }

  protected override get earlierGenerations(): Generations | undefined {
    return this.owner.parts.undoProgress.generations
  }

  protected override makeItemTexts(): ItemTexts {
    const { parts, visit } = this.owner.loaded
    return new ItemTexts(visit.seq === this.run.seq ? storedItems(parts) : [])
  }

  override enter(seq: number, state: string, payload: unknown): void {
    super.enter(seq, state, payload)
    this.read = undefined
  }

  override keyFor(use: KeyUse, named: Named | undefined, frame: Frame | undefined): () => string {
    const { seq } = this.run
    const generation = this.generationOfKey(named, frame)
    return () => {
      this.noteUse(use, seq, generation)
      return this.keyAt(seq, generation)
    }
  }

  /** Notes what a key is used for. A retry that goes back gives the key to the same use. */
  private noteUse(use: KeyUse, seq: number, generation: WorkId = first): void {
    const { earlier, resumed, visit } = this.owner
    const { metadata } = this.run
    const nameOf = (kind: UseKind) => useEntry(seq, useName(kind, generation))
    const reading = `${nameOf("catch")}/${generation.number}`
    if (use === "catch") {
      // An earlier process may have executed the work.
      const isRestarted = resumed !== undefined && visit.past !== undefined && visit.hasBegun
      if (!isRestarted && !this.read?.has(reading)) metadata.set(nameOf("catch"), generation.number)
      if (earlier !== undefined) metadata.set(nameOf("caught"), 1)
      return
    }
    this.read ??= new Set()
    this.read.add(reading)
    metadata.delete(nameOf("catch"))
    metadata.delete(nameOf("caught"))
    if (use !== "work") metadata.set(nameOf("input"), fingerprintOf(use.input))
  }

  override keyAt(seq: number, generation: WorkId | undefined): string {
    return this.owner.earlier?.keyAt(seq, generation) ?? this.format.workKey(this.origin, seq, generation)
  }

  override writeInput(input: unknown, frame: Frame | undefined): Effect.Effect<void> | undefined {
    if (this.owner.earlier === undefined || begunAround(frame) === undefined) return undefined
    this.noteUse({ input }, this.run.seq, this.generationOf(undefined, frame))
    return this.owner.writeMetadata
  }

  protected override originOfCallee(input: unknown, generation: WorkId, oldest: WorkId): () => string {
    const { metadata, seq } = this.run
    const own = this.laterCalleeIdOf(oldest)
    return () => {
      const fingerprint = fingerprintOf(input)
      metadata.set(useEntry(seq, useName("call", generation)), fingerprint)
      return this.owner.earlier?.originAt(seq, oldest, fingerprint) ?? own()
    }
  }

  override get calledVisits(): CalledVisits {
    const { metadata, seq } = this.run
    this.called ??= new CalledVisits(
      [...(this.owner.earlier?.usesAt(seq) ?? []), ...usesIn(metadata, seq)],
      (name, value) => metadata.set(useEntry(seq, name), value)
    )
    return this.called
  }

  /** Returns the write of what the callees in memory have undone; `undefined` if the journal has it. */
  writeCalled(): Effect.Effect<void> | undefined {
    if (!this.called?.isUnwritten) return undefined
    this.called.isUnwritten = false
    return this.owner.writeMetadata
  }

  override earlierCallees(named: Named | undefined, generation: WorkId = first): (() => Iterable<string>) | undefined {
    const isOnlyCallee = isFirstGeneration(generation) && this.owner.earlier === undefined && this.format.storesItems
    return isOnlyCallee ? undefined : () => this.allCalleesBefore(named, generation)
  }

  private *allCalleesBefore(named: Named | undefined, generation: WorkId): Generator<string> {
    const isByAttempt = !this.format.storesItems && named === undefined
    const reachesFirst = yield* isByAttempt ? this.calleesByAttempt(generation) : this.calleesBefore(named, generation)
    if (reachesFirst) yield* this.owner.earlier?.calleesAt(this.run.seq, named) ?? []
  }

  /** Format 1 numbers its callees by attempts, and its generations say nothing of these. */
  private *calleesByAttempt(generation: WorkId): Generator<string, boolean> {
    const { state } = generationOfCallee(this.calleeIdOf(generation))
    if (this.run.node.hasCompensation(undefined)) return state <= 1
    for (let n = state - 1; n > 0; n--) yield calleeIdOf(this.origin, this.run.seq, { state: n, number: n })
    return true
  }

  override mayClaimKey(signal: number | undefined, generation: number): boolean {
    return generation > 1 || (this.owner.earlier?.mayClaimKey(this.run.seq, signal) ?? true)
  }

  override calleeIdOf(generation: WorkId = first): string {
    return this.owner.parts.calleeIdOf(generation)
  }

  protected override noteFinalCall(id: string, replaced: ReadonlyArray<string>): void {
    this.owner.finality.called(id, replaced)
  }

  override failGeneration(generation: WorkId | undefined): void {
    this.owner.parts.undoProgress.failed(generation?.branch, this.end(this.run.seq, generation, true))
  }
}
