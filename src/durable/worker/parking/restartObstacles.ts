/**
 * Decides whether an idle run can leave memory for a pause, a shutdown or a full worker. Its state then restarts, which
 * loses whatever no work record can hold: a value that the journal cannot store, and the control over its children.
 */

import { Iterable } from "effect"
import { branchSpecs, isCall } from "../../../core/graph/branchSpecs.ts"
import type { Policy } from "../../../core/graph/HandlerSpec.ts"
import { traitsOfRule } from "../../../core/graph/joinTraits.ts"
import { rateOf } from "../../../core/graph/rateGuards.ts"
import type { WaitSet } from "../host/WaitSet.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"

/** Returns which finished work a restart would repeat, in words for operators, or `undefined` if there is none. */
export const findRepeatedWork = ({ records }: OwnedRun, waitSet: WaitSet): string | undefined => {
  if (Iterable.some(waitSet.splits, (split) => split.wouldRepeatBranch()))
    return "a branch without `.journal` would be repeated"
  // A backlog at a shared rate can take hours, so such a run leaves even if it then repeats a failed attempt.
  const isAtSharedRate = Iterable.some(waitSet.waits, ({ service }) => service !== undefined)
  return !isAtSharedRate && records.hasLossyFailure
    ? "the error of a branch or of the join would lose its class or fields in the journal"
    : undefined
}

/** Whether the run must stop children as soon as one has won, or would ask a guard again for a child that has started. */
export const racesOrGuardsChildren = ({ run: { machine, node } }: OwnedRun, waitSet: WaitSet): boolean => {
  if (countChildren(waitSet) === 0 && waitSet.parents.size === 0) return false
  const hasGuard = node.policies.some(({ _tag }) => _tag === "guard")
  if (hasGuard || Iterable.some(waitSet.splits, ({ isRace }) => isRace)) return true
  const work = machine.specs.get(node.name)?.work
  return (
    work !== undefined && branchSpecs(work).some(({ each, policies }) => isCall(each) && policies.some(isOpaqueGuard))
  )
}

/** Unlike a shutdown, a pause has no next process that would finish an undo or stop children meanwhile. */
export const findPauseObstacle = (owned: OwnedRun, waitSet: WaitSet): string | undefined => {
  if (owned.status === "undoing") return "it is rolling back, and a rollback is never paused"
  if (waitSet.isPinned || Iterable.some(waitSet.waits, ({ blocksOtherWork }) => blocksOtherWork))
    return "it is undoing work"
  if (racesOrGuardsChildren(owned, waitSet)) return "its children are racing or guarded, and a pause does not stop them"
  if (mayHaveToStopChildren(owned, waitSet)) return "it may have to stop its children, which a pause does not stop"
  // A call that waits for a shared rate simply queues again.
  const needsProcess =
    Iterable.some(waitSet.waits, ({ needsProcess, service }) => needsProcess === true && service === undefined) ||
    Iterable.some(waitSet.splits, ({ needsProcess }) => needsProcess)
  return needsProcess ? "the journal could not wake one of its branches" : findRepeatedWork(owned, waitSet)
}

/** A rate limiter never rejects a child that has already started. */
const isOpaqueGuard = (policy: Policy): boolean => policy._tag === "guard" && rateOf(policy.guard) === undefined

const countChildren = ({ waits }: WaitSet): number => [...waits].filter(({ run }) => run !== undefined).length

/** A signal may end the state, and so may a child's failure. A run that blocks on that failure stops no child anyway. */
const mayHaveToStopChildren = ({ run: { machine, node } }: OwnedRun, waitSet: WaitSet): boolean => {
  const childCount = countChildren(waitSet)
  const work = machine.specs.get(node.name)?.work
  const needsAll = work !== undefined && "strategy" in work && traitsOfRule(work.strategy).needsAll
  return (childCount > 0 && node.policySignals.size > 0) || (childCount > 1 && needsAll && node.mayRecover)
}
