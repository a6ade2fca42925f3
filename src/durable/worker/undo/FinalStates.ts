/**
 * Final states and exits of a durable run. When the run enters one, the journal forgets the steps that a rollback would have undone.
 *
 * That usually happens in the write of the transition. It happens later if the transition is delayed, or if no process with this definition
 * has made it: the run was moved by an operator or a migration, or the state has become final in a deploy.
 *
 * The journal also stores which callees of the run have final steps.
 */
import { Effect } from "effect"
import { startLayer } from "../../../core/engine/parking/checkpointData.ts"
import { isDone } from "../../encoding/storedBranches.ts"
import type { Change, LoadedRun, Part } from "../../journal/Journal.ts"
import { isChildRun } from "../../journal/runStatus.ts"
import { finalEntry, readLastFinalVisit } from "../../records/entries.ts"
import { readFinalCalls, writeFinalCall } from "../../records/finalCalls.ts"
import { partNumbers } from "../../records/parts.ts"
import { ExecutionHelper, type Forgotten } from "../execution/ExecutionCore.ts"

export class Finality extends ExecutionHelper<{ inbox: { readonly cancelledAt: number | undefined } }> {
  /** Whether a retry may repeat a visit of the run, or a new callee may repeat the run. */
  readonly mayBeRepeated: boolean = this.host.code.compensates || isChildRun(this.execution.loaded)
  /** Number of the last visit before which the journal has no step to undo. */
  since: number = readLastFinalVisit(this.execution.loaded)
  /** Number of the visit in which the run was loaded, if its state or exit is final. Later such visits need only their transitions. */
  private readonly loadedAtFinal = this.execution.run.node.isFinal ? this.execution.seq : undefined

  /** Recovers the callees with final steps. The execution calls it after it has set its `finality`. */
  recover(loaded: LoadedRun): void {
    for (const id of readFinalCalls(loaded)) {
      const { keys } = this.execution.run
      keys.addIrreversibleCall(id)
      keys.irreversibleCalls?.recovered.add(id)
    }
    this.execution.pending.finalCalls = undefined
  }

  /** Whether the run or one of its callees has final steps. */
  get hasFinalSteps(): boolean {
    return this.since > 0 || this.execution.run.keys.irreversibleCalls !== undefined
  }

  /** Lets the next write store that a callee has final steps, in place of the callees of an earlier visit. */
  called(id: string, replaced: ReadonlyArray<string>): void {
    const { key, pending } = this.execution
    pending.finalCalls = { ...pending.finalCalls, ...Object.fromEntries(writeFinalCall(key, id, replaced)) }
  }

  /** Reads the steps to forget with the transition that ends the present visit. */
  get atTransition(): Effect.Effect<Forgotten> {
    return this.read(this.execution.visit.seq + 1, true)
  }

  /** Reads the steps to forget if the run is in a final state or exit, and the journal may still have earlier steps. */
  get overdue(): Effect.Effect<Forgotten> | undefined {
    const { seq } = this.execution.visit
    return seq === this.loadedAtFinal && this.since < seq ? this.read(seq, !this.hasEntered) : undefined
  }

  /** Whether the transition to the present visit has taken effect. A cancellation or a deadline after its date does not prevent that. */
  get hasEntered(): boolean {
    const { inbox, loaded, visit } = this.execution
    const passed = loaded.deadline !== undefined && loaded.deadline <= this.host.now() ? [loaded.deadline] : []
    const ends = inbox.cancelledAt === undefined ? passed : [inbox.cancelledAt, ...passed]
    const date = visit.loaded.limits[startLayer]
    return visit.hasBegun || (date !== undefined && ends.length > 0 && date <= Math.min(...ends))
  }

  /** Forgets the overdue steps before the work of a state, or a rollback, starts. */
  get beforeWork(): Effect.Effect<void> | undefined {
    const { execution, overdue } = this
    return overdue && Effect.flatMap(overdue, (forgotten) => execution.write({ forgotten }))
  }

  /** Notes that the journal has forgotten steps. */
  written({ seq }: Forgotten): void {
    this.since = seq
    this.execution.pending.finalCalls = undefined
    // The steps of a callee in memory are in the list of the run, too.
    if (seq > this.execution.visit.seq) this.execution.run.rollback?.forget()
  }

  private read(seq: number, isEntering: boolean): Effect.Effect<Forgotten> {
    const { execution, host, since } = this
    const reading = host.journal.toUndo(execution.key, { seq, n: 0 }, Number.MAX_SAFE_INTEGER, since)
    return Effect.map(host.waitFor(reading), (steps) => ({ seq, steps, isEntering }))
  }
}

/** Returns a change that also forgets steps, including those that the change itself completes. */
export const forgetting = (change: Change, { isEntering, seq, steps }: Forgotten): Change => {
  const { cells, parts = [], run, settled = [] } = change
  return {
    ...change,
    parts: [...parts.filter(({ undo }) => !undo), ...[...steps, ...parts.filter(({ undo }) => undo)].flatMap(valueOf)],
    settled: [...settled, ...steps.map(({ n, seq }) => ({ seq, n }))],
    cells: { ...cells, ...finalEntry.write(run, seq) },
    isFinal: isEntering
  }
}

/** Returns the value of a completed branch as a part without a compensation. */
const valueOf = (step: Part): ReadonlyArray<Part> =>
  isDone(step) ? [{ ...step, n: partNumbers.finalValue + step.n, undo: false }] : []

/** Whether a stored run or one of its callees has final steps. */
export const hasFinalSteps = (run: LoadedRun): boolean => readLastFinalVisit(run) > 0 || readFinalCalls(run).length > 0
