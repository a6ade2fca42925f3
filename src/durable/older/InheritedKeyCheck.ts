/**
 * Blocks a run that may inherit idempotency keys, if it is unclear whether its work repeats an earlier step.
 *
 * Suppose a release up to 0.12.0 has retried a run after a charge of $50, and the run comes back to that state with $60.
 * If that is a second purchase, the old key makes the payment provider ignore it. If it is the same purchase, a new key
 * charges twice. Only an operator knows which it is.
 */

import { isBranchWork, usageName } from "../../core/engine/idempotency/keyUsage.ts"
import type { Named, WorkId } from "../../core/engine/names/idempotencyKeys.ts"
import { itemsRereadUsage, maxItemCountUsage } from "../../core/engine/names/storedNames.ts"
import type { Run } from "../../core/engine/run/Run.ts"
import { findUndo } from "../../core/engine/undo/compensations.ts"
import type { EarlierVisit, EarlierWork } from "../journal/entryValues.ts"
import { workGroups } from "../journal/storedNames.ts"
import type { CompiledWorkflow } from "../worker/host/CompiledWorkflow.ts"
import type { AmbiguousWorkDetector } from "../worker/idempotency/AmbiguousWorkDetector.ts"
import { operatorAdvice } from "../worker/idempotency/AmbiguousWorkDetector.ts"
import type { OwnedRun } from "../worker/owned/OwnedRun.ts"
import { migrateVisit } from "./inheritedKeys.ts"
import type { EarlierVisits } from "./stored/earlierVisits.ts"

export class InheritedKeyCheck {
  private readonly run: Run
  private readonly code: CompiledWorkflow
  private readonly earlier: EarlierVisits
  private readonly ambiguity: AmbiguousWorkDetector
  private readonly undoneItemCounts = new Map<EarlierWork, number>()

  constructor({ host, run }: OwnedRun, earlier: EarlierVisits, ambiguity: AmbiguousWorkDetector) {
    this.run = run
    this.code = host.code
    this.earlier = earlier
    this.ambiguity = ambiguity
  }

  /**
   * `inputHash` is set for functions that receive more than the payload: a join gets the branch results, and an outcome
   * handler gets the child's outcome.
   */
  beforeKey(workId: WorkId, inputHash: number | undefined): void {
    const { earlier, run } = this
    const conflict = this.unmatchedVisits().find(({ work }) => this.mayBeInEffect(work, workId))
    if (conflict !== undefined)
      this.ambiguity.block(
        `state '${run.state}' is about to get a new idempotency key, but its work in step ${conflict.work.seq} of run '${conflict.work.id}' had another payload or input and was not undone. ${operatorAdvice}. To skip the work, choose the next state. To keep the key, choose this state with the earlier payload. To get a new key, choose this state with the current payload`
      )
    const repeated = earlier.workOf(run.seq)
    if (inputHash !== undefined && earlier.hadOtherInput(run.seq, inputHash) && this.mayBeInEffect(repeated!, workId))
      this.ambiguity.block(
        `the join or outcome handler of state '${run.state}' is about to get a new idempotency key, because it received different results than in step ${repeated!.seq}, and its work in that step was not undone. ${operatorAdvice}. To skip the handler, choose the next state. To repeat all the state's work with new keys, choose this state with the current payload`
      )
  }

  /** Blocks the run if a new child might repeat what a child did before the retry. */
  beforeChild(workId: WorkId): void {
    const { earlier, run } = this
    const conflict = this.unmatchedVisits().find(({ work }) => this.mayBeInEffect(work, workId))
    if (conflict !== undefined)
      this.ambiguity.block(
        `state '${run.state}' is about to call a child workflow, but its call in step ${conflict.work.seq} of run '${conflict.work.id}' had another payload or input. ${operatorAdvice}`
      )
    if (this.earlierChildInput(earlier.workOf(run.seq), workId) !== undefined)
      this.ambiguity.block(
        `the child workflow of state '${run.state}' has begun in memory, and is durable now, so its work may get different idempotency keys. ${operatorAdvice}`
      )
  }

  /**
   * If an in-memory child used idempotency keys in `work` (an earlier execution of this state), returns the child's
   * input hash. Ignores a child that was undone.
   */
  private earlierChildInput(work: EarlierWork | undefined, workId: WorkId): number | undefined {
    if (work === undefined || !this.earlier.reusesKey(work, workId)) return undefined
    return work.uses?.[usageName("call", workId)] ?? this.earlierChildInput(work.before, workId)
  }

  /**
   * Returns the earlier executions of this state that the run might be repeating. Empty if we already know which
   * execution it repeats.
   */
  private unmatchedVisits(): ReadonlyArray<EarlierVisit> {
    const { earlier, run } = this
    return earlier.unmatchedVisitsAt(run.seq, run.state, (visit) => migrateVisit(this.code, visit).place)
  }

  /**
   * Whether `work`, an earlier execution of this state, may have had an effect that was not undone.
   *
   * A branch without an undo record may simply never have started. So we do not require a record for every branch. If a
   * compensation has run, all the branches that it covers count as undone.
   */
  mayBeInEffect(work: EarlierWork, workId: WorkId): boolean {
    const { earlier, run } = this
    if (!earlier.reusesKey(work, workId)) return false
    if (workId.call !== undefined || (work.isComplete && !work.undone?.length)) return true
    const spec = run.machine.specs.get(run.state)!
    const undoesUnfinished = (branch?: Named) => findUndo(run.state, spec, "unfinished", branch?.name) !== undefined
    const undoneInVisit = Object.keys(work.lives ?? {})
    if (undoneInVisit.includes(workGroups.state) && undoesUnfinished()) return false
    if (workId.branch === undefined) return true
    if (work.undone?.some(isBranchWork) && run.node.hasCompensation(workId.branch)) return false
    if (this.hasUndoneAllItems(work)) return false
    return !(undoneInVisit.some(isBranchWork) && undoesUnfinished(workId.branch))
  }

  private hasUndoneAllItems(work: EarlierWork): boolean {
    const count = this.undoneItemCounts.get(work) ?? new Set(work.undone?.filter(isBranchWork)).size
    this.undoneItemCounts.set(work, count)
    return count === work.uses?.[maxItemCountUsage] && work.uses[itemsRereadUsage] === undefined
  }
}
