/**
 * Makes a run's completed steps permanent when it enters a final state or exit, by deleting their undo records from the
 * journal.
 *
 * That usually happens in the same write as the transition. It happens later if the transition is delayed, if an
 * operator or a migration moved the run, or if a deploy has made the state final.
 *
 * This class also records which of the run's children have steps that can no longer be undone.
 */
import { Effect } from "effect"
import { startLayer } from "../../../core/engine/parking/checkpointData.ts"
import { isDone } from "../../encoding/storedBranches.ts"
import type { Change, LoadedRun, Part } from "../../journal/Journal.ts"
import { runEntries } from "../../journal/runEntries.ts"
import { isChildRun } from "../../journal/runStatus.ts"
import { readLastFinalVisit } from "../../records/entries.ts"
import { readFinalCalls, writeFinalCall } from "../../records/finalCalls.ts"
import { partNumbers } from "../../records/parts.ts"
import { ExecutionHelper, type FinalizedSteps } from "../execution/ExecutionCore.ts"

export class FinalStates extends ExecutionHelper<{ inbox: { readonly cancelledAtMillis: number | undefined } }> {
  /**
   * Whether the run's work might be executed again later, either by `Durable.retry` or because its parent calls it
   * again.
   */
  readonly mayBeRepeated: boolean = this.host.code.compensates || isChildRun(this.execution.loaded)
  /** The run's step number when it last entered a final state. Earlier steps cannot be undone. */
  since: number = readLastFinalVisit(this.execution.loaded)
  /** The run's step number, if it was loaded in a final or exit state. Only then can `overdueSteps` find anything. */
  private readonly loadedAtFinal = this.execution.run.node.isFinal ? this.execution.seq : undefined

  /**
   * Loads the list of children whose steps can no longer be undone. The constructor cannot do this, because
   * `addIrreversibleCall` needs `execution.finality` to be set.
   */
  recover(loaded: LoadedRun): void {
    for (const id of readFinalCalls(loaded)) {
      const { keys } = this.execution.run
      keys.addIrreversibleCall(id)
      keys.irreversibleCalls?.recovered.add(id)
    }
    this.execution.pending.finalCalls = undefined
  }

  /** Whether the run or one of its children has steps that can no longer be undone. */
  get hasFinalSteps(): boolean {
    return this.since > 0 || this.execution.run.keys.irreversibleCalls !== undefined
  }

  /**
   * Records with the next write that the child `id` has steps that can no longer be undone. Removes the records of the
   * children in `replaced`, which belong to an earlier state.
   */
  recordFinalChild(id: string, replaced: ReadonlyArray<string>): void {
    const { key, pending } = this.execution
    pending.finalCalls = { ...pending.finalCalls, ...Object.fromEntries(writeFinalCall(key, id, replaced)) }
  }

  get stepsAtTransition(): Effect.Effect<FinalizedSteps> {
    return this.readSteps(this.execution.visit.seq + 1, true)
  }

  /** If the run was loaded in a final state, reads the earlier steps whose undo records have not been deleted yet. */
  get overdueSteps(): Effect.Effect<FinalizedSteps> | undefined {
    const { seq } = this.execution.visit
    return seq === this.loadedAtFinal && this.since < seq ? this.readSteps(seq, !this.hasEntered) : undefined
  }

  /**
   * Whether the run has entered the current state. After a delayed transition, this is also true if the delay ended
   * before the run was cancelled or timed out.
   */
  get hasEntered(): boolean {
    const { inbox, loaded, visit } = this.execution
    const passedDeadline = loaded.deadline !== undefined && loaded.deadline <= this.host.now() ? [loaded.deadline] : []
    const ends = inbox.cancelledAtMillis === undefined ? passedDeadline : [inbox.cancelledAtMillis, ...passedDeadline]
    const startsAt = visit.loaded.limits[startLayer]
    return visit.hasBegun || (startsAt !== undefined && ends.length > 0 && startsAt <= Math.min(...ends))
  }

  /** Deletes the undo records of `overdueSteps`. Called before a state's handler or a rollback starts. */
  get finalizeOverdue(): Effect.Effect<void> | undefined {
    const { execution, overdueSteps } = this
    return overdueSteps && Effect.flatMap(overdueSteps, (finalized) => execution.write({ finalized }))
  }

  onFinalized({ seq }: FinalizedSteps): void {
    this.since = seq
    this.execution.pending.finalCalls = undefined
    // The steps of in-memory children are also in the run's own rollback list, so clear that too.
    if (seq > this.execution.visit.seq) this.execution.run.rollback?.forget()
  }

  private readSteps(seq: number, isEntering: boolean): Effect.Effect<FinalizedSteps> {
    const { execution, host, since } = this
    const reading = host.journal.toUndo(execution.key, { seq, n: 0 }, Number.MAX_SAFE_INTEGER, since)
    return Effect.map(host.waitFor(reading), (steps) => ({ seq, steps, isEntering }))
  }
}

/**
 * Extends a change so that it deletes the undo records of the finalized steps, including steps that the change itself
 * completes.
 */
export const withFinalizedSteps = (change: Change, { isEntering, seq, steps }: FinalizedSteps): Change => {
  const { cells, parts = [], run, settled = [] } = change
  return {
    ...change,
    parts: [
      ...parts.filter(({ undo }) => !undo),
      ...[...steps, ...parts.filter(({ undo }) => undo)].flatMap(toResultOnlyPart)
    ],
    settled: [...settled, ...steps.map(({ n, seq }) => ({ seq, n }))],
    cells: { ...cells, ...runEntries.finalVisit.write(run, seq) },
    isFinal: isEntering
  }
}

/** Returns a journal row that keeps a completed branch's result, but is no longer marked for undo. */
const toResultOnlyPart = (step: Part): ReadonlyArray<Part> =>
  isDone(step) ? [{ ...step, n: partNumbers.finalValue + step.n, undo: false }] : []

export const hasFinalSteps = (run: LoadedRun): boolean => readLastFinalVisit(run) > 0 || readFinalCalls(run).length > 0
