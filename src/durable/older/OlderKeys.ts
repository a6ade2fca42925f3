/**
 * The idempotency keys and child ids of a run that an earlier release stored. External services have already seen them,
 * so they follow that release's rules. They cannot all be worked out when the run is loaded, because some depend on the
 * items, the inputs and the steps that are yet to come.
 */

import { Effect, Function } from "effect"
import { fingerprintOf } from "../../core/base/valueIdentity.ts"
import type { UsageKind } from "../../core/engine/idempotency/keyUsage.ts"
import { type KeyUsage, parseItemUsage, usageName, usagesForVisit } from "../../core/engine/idempotency/keyUsage.ts"
import type { RunFormat } from "../../core/engine/idempotency/RunFormat.ts"
import { detectFormat } from "../../core/engine/idempotency/RunFormat.ts"
import type { InMemoryCall } from "../../core/engine/idempotency/RunKeys.ts"
import type { Frame } from "../../core/engine/model/frame.ts"
import { enclosingUnfinishedWork } from "../../core/engine/model/frame.ts"
import type { ChildCall, CompletedStep } from "../../core/engine/model/work.ts"
import type { Named, WorkId } from "../../core/engine/names/idempotencyKeys.ts"
import { firstGeneration, isFirstGeneration } from "../../core/engine/names/idempotencyKeys.ts"
import { usageEntry } from "../../core/engine/names/storedNames.ts"
import type { CallOptions, ChildWorkflow } from "../../core/graph/HandlerSpec.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import { undoingParts } from "../records/parts.ts"
import { readGeneration } from "../versions/completedParts.ts"
import { DurableKeys } from "../worker/idempotency/DurableKeys.ts"
import type { ItemHost } from "../worker/items/ListAttempt.ts"
import { isInMemoryChildStep } from "../worker/steps/RecoveredParts.ts"
import type { RunWriter } from "../worker/writing/RunWriter.ts"
import type { EarlierRelease } from "./EarlierRelease.ts"
import { InheritedKeyCheck } from "./InheritedKeyCheck.ts"
import { describeObstacle, findObstacle, readInMemoryCall } from "./inMemoryCalls.ts"
import type { EarlierVisits } from "./stored/earlierVisits.ts"
import { successorIds } from "./successorChildren.ts"

export class OlderKeys extends DurableKeys {
  private readonly older: EarlierRelease
  private readonly writer: RunWriter
  readonly check: InheritedKeyCheck | undefined

  constructor(older: EarlierRelease, { ambiguity, owned, parts, writer }: Omit<ItemHost, "findOlderItems">) {
    super(owned, ambiguity, parts)
    this.older = older
    this.writer = writer
    this.check = older.earlier && new InheritedKeyCheck(owned, older.earlier, ambiguity)
  }

  get earlier(): EarlierVisits | undefined {
    return this.older.earlier
  }

  override get format(): RunFormat {
    return detectFormat(this.owned.loaded.origin)
  }

  override get tracksKeyReads(): boolean {
    return this.earlier !== undefined || super.tracksKeyReads
  }

  /** A step that repeats one from before a retry has that step's keys, which its catch may have sent too. */
  override get sharesKeyWithCatch(): boolean {
    const { seq } = this.owned
    return this.older.hasBegunStep(seq) || this.earlier?.workOf(seq) !== undefined
  }

  protected override get recordedItemNames(): ReadonlyArray<readonly [number, string]> {
    const { metadata, seq } = this.run
    return [...(this.earlier?.usagesAt(seq) ?? []), ...usagesForVisit(metadata, seq)].flatMap(
      ([usage, fingerprint]) => {
        const item = parseItemUsage(usage)
        return item?.naming === "content" ? [[fingerprint, item.name] as const] : []
      }
    )
  }

  protected override beforeKeyRead(usage: KeyUsage, seq: number, generation: WorkId): void {
    super.beforeKeyRead(usage, seq, generation)
    if (this.check === undefined) return
    if (this.dependsOnStep(seq, generation))
      this.check.beforeKey(generation, typeof usage === "string" ? undefined : fingerprintOf(usage.input))
    if (usage !== "catch") this.recordUsage(usage, seq, generation)
  }

  /** Records what a key was used for, because an inherited key is only reused for the same purpose. */
  private recordUsage(usage: Exclude<KeyUsage, "catch">, seq: number, generation: WorkId = firstGeneration): void {
    const { metadata } = this.run
    const entryName = (kind: UsageKind) => usageEntry(seq, usageName(kind, generation))
    if (usage === "sharedCatch") return void metadata.set(entryName("caught"), 1)
    metadata.delete(entryName("caught"))
    if (usage !== "work") metadata.set(entryName("input"), fingerprintOf(usage.input))
  }

  override keyAt(seq: number, generation: WorkId | undefined): string {
    return this.earlier?.keyAt(seq, generation) ?? this.format.workKey(this.origin, seq, generation)
  }

  override isInherited(generation: WorkId | undefined): boolean {
    return this.earlier?.keyAt(this.owned.seq, generation) !== undefined
  }

  override writeInput(input: unknown, frame: Frame | undefined): Effect.Effect<void> | undefined {
    if (this.earlier === undefined || enclosingUnfinishedWork(frame) === undefined) return undefined
    this.recordUsage({ input }, this.run.seq, this.currentGeneration(undefined, frame))
    return this.writer.writeMetadata
  }

  override mayClaimKey(signal: number | undefined, generation: number): boolean {
    return generation > 1 || (this.earlier?.mayClaimKey(this.run.seq, signal) ?? true)
  }

  /** Sluice 0.1.0b gave each branch with a `.guard` its own counter. */
  override stateGenerationOf({ name }: Named): number | undefined {
    for (const step of this.parts.recoveredSteps) {
      if (step.generation?.branch?.name !== name || isInMemoryChildStep(step)) continue
      const { state } = step.generation
      return this.generations.hasEnded({ state, number: state }) ? undefined : state
    }
    return undefined
  }

  override beforeDurableChild(generation: WorkId): void {
    super.beforeDurableChild(generation)
    this.check?.beforeChild(generation)
  }

  override childId(generation: WorkId = firstGeneration): string {
    const { loaded, run, seq } = this.owned
    const calls = {
      attempt: run.attempt,
      count: loaded.origin === undefined && seq === loaded.visit.seq ? countEarlierCalls(loaded) : 0,
      sameWork: () => this.parts.earlierChildOf(generation.branch)
    }
    return this.format.childId(this.origin, seq, generation, calls)
  }

  override storedChildIds(generation: WorkId): CallOptions["storedIds"] {
    const { earlier, generations, parts } = this
    const { loaded, seq } = this.owned
    const isOldStep = this.older.hasBegunStep(seq)
    if (!isOldStep && earlier === undefined) return undefined
    const id = this.childId(generation)
    return function* () {
      yield* isOldStep ? successorIds(loaded, generations, { generation, id }, (id) => parts.isReplaced(id)) : [id]
      if (isFirstGeneration(generations.keyGeneration(generation)))
        yield* earlier?.childIdsAt(seq, generation.branch) ?? []
    }
  }

  override findInMemoryCall(child: ChildWorkflow, id: string, call: ChildCall): InMemoryCall | undefined {
    const { ambiguity, owned, parts } = this
    const trace = readInMemoryCall(owned.loaded, owned.seq, id, call)
    if (trace === undefined) return undefined
    const blockIfUnsafe = (obstacle: string | undefined): void => {
      if (obstacle !== undefined) ambiguity.block(describeObstacle(owned.run.state, child.name, obstacle))
    }
    // The name of such a row is the step's kind, a space, and a string that begins with the step's key.
    const isOfChild = (step: CompletedStep): boolean =>
      isInMemoryChildStep(step) && step.produced.named!.name.replace(/^\w+ /, "").startsWith(`${id}/`)
    const finish = (): void => {
      for (const step of [...parts.recoveredSteps].filter(isOfChild)) parts.dropRecovered(step)
    }
    return { check: Effect.map(findObstacle(trace, child), blockIfUnsafe), finish }
  }
}

/** How many children the loaded step had called, and has not begun to undo. Memoized, because each item asks. */
const countEarlierCalls = Function.memoize((run: LoadedRun): number => {
  const undoing = new Set(undoingParts(run))
  const calls = run.parts.filter((part) => part.kind === "run" && !undoing.has(part)).map(readGeneration)
  return calls.reduce((count, { number, state }) => Math.max(count, state - 1, number - 1), 0)
})
