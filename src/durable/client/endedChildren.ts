/**
 * Finds the children of a blocked run that have ended without an outcome, such as one that an operator has cancelled. A
 * call has one child, so a plain retry would only get that child's failure again. With `repeat`, a new child replaces
 * it, and does all the work again under new idempotency keys.
 */
import { Cause, Effect } from "effect"
import { count } from "../../core/base/displayText.ts"
import { aggregateErrorTags } from "../../core/base/errorJson.ts"
import { getErrorKind } from "../../core/base/errorKind.ts"
import { parseCallingGeneration } from "../../core/engine/names/idempotencyKeys.ts"
import { isDurableChildCall } from "../encoding/childSteps.ts"
import { isDone } from "../encoding/storedBranches.ts"
import type { RunNotReady } from "../journal/durableErrors.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import { pendingDecisionOf } from "../journal/runStatus.ts"
import type { JournalEffect } from "../records/declareRecord.ts"
import { readLastJoin } from "../records/joins.ts"
import { readHandlers } from "../records/journalNotes.ts"
import { workflowOf } from "../records/parts.ts"
import { isCompensationFailed } from "../worker/owned/nextStatus.ts"
import type { RunReader } from "./duplicateStart.ts"
import { notReady, repeatAdvice } from "./repeatChecks.ts"

export interface EndedChildren {
  /** The children that `repeat` replaces. */
  readonly children: ReadonlyArray<LoadedRun>
  /** False if the run may go on without them, because its join could succeed through another branch that has failed. */
  readonly areNeeded: boolean
}

export const findEndedChildren = ({ codecs, journal }: RunReader, run: LoadedRun): JournalEffect<EndedChildren> =>
  Effect.gen(function* () {
    const cause = pendingDecisionOf(run)?.cause
    const isFailedUndo = (encoded: string) => codecs.cause.decode(encoded).reasons.some(isCompensationFailed)
    // A retry first repeats a child's failed undo, after which the run may go on.
    if (cause === undefined || !run.parts.some(isDurableChildCall) || isFailedUndo(cause))
      return { children: [], areNeeded: false }
    const lastJoin = readLastJoin(run)
    const join = lastJoin?.seq === run.visit.seq ? lastJoin : undefined
    const calls = new Map(
      run.parts.filter(isDurableChildCall).map((call) => [parseCallingGeneration(call.name).branch?.name, call])
    )
    // A branch whose catch has accepted the child's failure has succeeded.
    for (const { name } of run.parts.filter(isDone)) calls.delete(name)
    for (const { name, outcome } of join?.branches ?? []) if (outcome === "succeeded") calls.delete(String(name))
    const found = yield* Effect.forEach(calls.values(), (call) => journal.find(workflowOf(call), call.name, true), {
      concurrency: 10
    })
    const kindOf = (encoded: string) => getErrorKind(Cause.squash(codecs.cause.decode(encoded)))
    const ended: Array<LoadedRun> = []
    for (const child of found) {
      if (child === undefined || !hasEndedWithoutOutcome(child)) continue
      // A child whose rollback has failed at an exit delivers that exit, once the rollback is repaired.
      const hasFailedUndo = child.status === "undone" || (child.reason !== undefined && isFailedUndo(child.reason))
      const isAtExit = hasFailedUndo && (yield* readHandlers(journal, child.workflow))(child.visit.place) === undefined
      if (!isAtExit) ended.push(child)
    }
    if (ended.length === 0) return { children: [], areNeeded: false }
    const kind = kindOf(cause)
    if (aggregateErrorTags.includes(kind))
      return { children: ended, areNeeded: ended.length >= (join?.counts.failed ?? 0) }
    const areNeeded = kind === "RunCancelled" || ended.some(({ reason }) => reason && kindOf(reason) === kind)
    return { children: ended, areNeeded }
  })

/** A run is also `undone` at an exit with `rollback: true`, but then it has no reason. */
const hasEndedWithoutOutcome = ({ reason, status }: LoadedRun): boolean =>
  status === "failed" || status === "cancelled" || (status === "undone" && reason !== undefined)

export const rejectIfNeeded = (
  run: LoadedRun,
  { areNeeded, children: [first, ...others] }: EndedChildren
): Effect.Effect<void, RunNotReady> => {
  if (!areNeeded || first === undefined) return Effect.void
  const more = others.length === 0 ? "" : `, and ${count(others.length, "other")}`
  const needs = `\`retry\` would have to replace the ended child '${first.id}' of state '${run.visit.place}'${more}. A new child repeats all its work under new idempotency keys. ${repeatAdvice}`
  return Effect.fail(notReady(run, needs))
}
