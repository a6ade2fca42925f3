/**
 * Steps of the callees in memory of a durable run. The journal has each as a part of the present visit, before the callee does further
 * work. A process that restarts the visit undoes the steps that no callee completes again.
 */
import { Effect, Semaphore } from "effect"
import { formatChildId, type Named } from "../../../core/engine/idempotency/idempotencyKeys.ts"
import type { CompensatedCall, CompletedStep, DropReason, Run, Undo } from "../../../core/engine/model.ts"
import { compensationKey } from "../../../core/engine/storedNames.ts"
import { type ChildStep, writeChildStep, writeUnsettledStep } from "../../encoding/childSteps.ts"
import type { Part, PartKey } from "../../journal/Journal.ts"
import {
  finalStepMarker,
  finishedStepMarker,
  inMemoryChildMarker,
  usedPartCountName
} from "../../journal/storedNames.ts"
import { ExecutionHelper } from "../execution/ExecutionCore.ts"
import { workOf } from "./RecoveredParts.ts"
import type { UnsettledWork } from "./UnsettledWork.ts"

/** What this file needs of `VisitParts`, which imports it. */
interface Parts {
  readonly unsettled: UnsettledWork
  newKey(): PartKey
  takeOver(name: string): PartKey | undefined
  isRecovered(name: string): boolean
}

interface Kept extends Pick<ChildStep, "path" | "workKey" | "work"> {
  readonly run: Run
  /** Name of the part. It is the same for a step that is repeated. */
  readonly name: string
  key: PartKey | undefined
}

const completedKinds = ["target", "branch"] as const

export class CalleeSteps extends ExecutionHelper<{ parts: Parts }> {
  /** Steps that this process undoes from its memory. */
  private readonly kept = new Map<CompletedStep, Kept>()
  private readonly unwritten = new Set<CompletedStep>()
  private dropped: Array<PartKey> = []
  private readonly oneAtATime = Semaphore.makeUnsafe(1).withPermits(1)
  private writes = 0
  /** Calls of which earlier processes have left steps. */
  private readonly left = new Set<string>()
  /** How a warning names these steps, by the name of their part. */
  private readonly leftWork = new Map<string, string>()
  /** Steps with values that the journal could not store. */
  private readonly incomplete = new Set<CompletedStep>()

  /** Parts whose steps this process has in its memory, or has dropped. No rollback in this visit reads them. */
  get keys(): ReadonlyArray<PartKey> {
    return [...this.dropped, ...[...this.kept.values()].flatMap(({ key }) => key ?? [])]
  }

  /** Notes a step that an earlier process has left. */
  recover(part: string, { callee, name, path, workKey }: ChildStep, branch: Named | undefined): void {
    this.leftWork.set(
      part,
      callee === undefined ? `the work with the key '${workKey}'` : `the steps of run '${name}' of workflow '${callee}'`
    )
    for (let length = 1; length <= path.length; length++) this.left.add(nameOfCall(path.slice(0, length), branch))
  }

  /** Whether an earlier process has left steps of the last workflow of a path of calls. */
  hasEarlier(path: ReadonlyArray<string>, branch: Named | undefined): boolean {
    return this.left.size > 0 && this.left.has(nameOfCall(path, branch))
  }

  /** Names the left steps among those about to be undone: a callee may have passed over their work because it has found it done. */
  warnOfUnrepeated(steps: ReadonlyArray<CompletedStep>): Effect.Effect<void> {
    const { id, state, workflow } = this.execution.run
    const left = new Set(steps.flatMap((step) => this.leftWork.get(workOf(step)) ?? []))
    const warn = (what: string) =>
      Effect.logWarning(
        `Run '${id}' of workflow '${workflow}' undoes ${what}, which a child in memory of state '${state}' has not repeated after a restart. If the child has taken that work for done, repeat what is undone, and make the child durable`
      )
    return Effect.forEach(left, warn, { discard: true })
  }

  get areLeft(): boolean {
    const { stop } = this.execution
    if (!stop.isSuspended) return stop.reason === "terminated"
    // Another process can undo the steps only if the journal can store all their values, which `partOf` finds out.
    for (const step of this.unwritten) this.partOf(step)
    return this.incomplete.size === 0
  }

  /** Returns the idempotency key of the compensation of a step. It has to be written before its use. */
  keyOfUndo(step: CompletedStep): string {
    const { n, seq } = this.store(step)
    return compensationKey(this.execution.run.keys.origin, seq, n)
  }

  add(step: CompletedStep, run: Run, seq: number, path: Kept["path"], branch: Named | undefined): boolean {
    const { execution } = this
    const { generation, undo } = step
    const workKey = run.keys.keyAt(seq, generation)
    if (execution.cells.metadata.has(finalStepMarker(execution.seq, workKey))) return false
    const ofWork = undo.kind === "run" ? run.keys.childId(generation) : workKey
    const name = this.nameOf(undo.kind, ofWork, branch)
    const key = this.execution.parts.takeOver(name)
    // Work that an earlier process has completed does not become unfinished by being repeated. Its stored step undoes it.
    if (undo.kind === "unfinished" && key === undefined && this.isRepeated(ofWork, branch)) return false
    this.kept.set(step, { run, path, workKey, work: run.keys.toChildWorkId(seq, generation), name, key })
    // A write counts as progress. Work that is only repeated must not hide a poison run.
    if (key === undefined && !execution.cells.metadata.has(finishedStepMarker(execution.seq, name))) this.store(step)
    return true
  }

  /** Gives a part to a call whose Promise has not settled, unless an earlier process has completed its work. */
  abandon(call: CompensatedCall, path: Kept["path"], branch: Named | undefined): void {
    const { cells, parts, seq } = this.execution
    const { frame, named, run } = call
    parts.unsettled.add(call, (unsettled) => {
      const { workKey } = unsettled
      if (cells.metadata.has(finalStepMarker(seq, workKey)) || this.isRepeated(workKey, branch)) return undefined
      const work = run.keys.toChildWorkId(run.seq, run.keys.currentGeneration(named, frame))
      const value = writeUnsettledStep(call, { path, workKey, work, unsettled })
      return this.part(parts.newKey(), this.nameOf("unfinished", workKey, branch), value)
    })
  }

  /** The name of a part of this kind ends as the id of a callee does, which shows its branch. */
  private nameOf(kind: Undo["kind"], work: string, branch: Named | undefined): string {
    return formatChildId(`${kind} ${work}`, this.execution.seq, { state: 1, number: 1, branch })
  }

  private isRepeated(work: string, branch: Named | undefined): boolean {
    return completedKinds.some((kind) => this.execution.parts.isRecovered(this.nameOf(kind, work, branch)))
  }

  /** Returns the key of the part for a step. The next write has that part, unless the journal does. */
  private store(step: CompletedStep): PartKey {
    // A callee has only steps that `add` has accepted.
    const kept = this.kept.get(step)!
    if (kept.key !== undefined) return kept.key
    kept.key = this.execution.parts.newKey()
    this.unwritten.add(step)
    this.execution.cells.metadata.set(usedPartCountName(this.execution.seq), kept.key.n + 1)
    return kept.key
  }

  drop(step: CompletedStep, why: DropReason | "undone"): void {
    const kept = this.kept.get(step)
    if (kept === undefined) return
    this.kept.delete(step)
    this.incomplete.delete(step)
    const { cells, seq } = this.execution
    if (why === "final") cells.metadata.set(finalStepMarker(seq, kept.workKey), 1)
    if (why === "over") cells.metadata.set(finishedStepMarker(seq, kept.name), 1)
    if (!this.unwritten.delete(step) && kept.key !== undefined) this.dropped.push(kept.key)
  }

  write(): Effect.Effect<void> | undefined {
    if (this.unwritten.size + this.dropped.length + this.writes === 0) return undefined
    const writing = Effect.suspend(() => {
      const { execution, dropped: settled } = this
      const parts = [...this.unwritten].map((step) => this.partOf(step))
      if (parts.length + settled.length === 0) return Effect.void
      this.unwritten.clear()
      this.dropped = []
      this.writes++
      const written = execution.write({ parts, settled, cells: execution.cells.takeMetadata() })
      return Effect.onExitPrimitive(written, () => void this.writes--)
    })
    return Effect.uninterruptible(this.oneAtATime(writing))
  }

  private partOf(step: CompletedStep): Part {
    // Unwritten steps are kept, and have a key.
    const { key, name, run, ...place } = this.kept.get(step)!
    const { isWhole, value } = writeChildStep(step, run, place, this.host.options.payloadLimit)
    if (!isWhole) this.incomplete.add(step)
    return this.part(key!, name, value)
  }

  private part(key: PartKey, name: string, value: string): Part {
    return { ...key, state: this.execution.run.state, kind: "run", name, value, life: inMemoryChildMarker, undo: true }
  }
}

const nameOfCall = (path: ReadonlyArray<string>, branch: Named | undefined): string =>
  JSON.stringify([branch?.name, path])
