/**
 * Up to 0.12.0, a `.compensate` got a numbered idempotency key such as `o/3/undo/0`, whereas `.undo` gets `o/3/refund`. If
 * 0.12.0 began to undo a step, its refund may have gone out under the numbered key. The `.undo` that has replaced the
 * `.compensate` must then keep that key, or the customer would be refunded twice.
 */
import type { LoadedRun, Over, Step } from "../../journal/Journal.ts"
import type { FormerCompensation, StoredHandler } from "../../records/journalNotes.ts"
import { currentUndoRecord } from "../../records/parts.ts"

/** Returns the `older` field for the undo records of a step that 0.12.0 began. */
export const olderRollbackOf = (run: LoadedRun): NonNullable<Over["older"]> | null => {
  const previous = currentUndoRecord(run)
  if (previous !== undefined)
    return previous.older === undefined ? { from: previous.from, parts: previous.parts } : previous.older
  // In format 1, which has no origins, only a run's status shows that its rollback has begun.
  if (run.origin !== undefined || run.status !== "undoing") return null
  return { from: 0, parts: run.parts.map(({ n }) => n), isFormat1: true }
}

type KeyTest = (step: Step, branch: string | undefined, former: ReadonlyArray<FormerCompensation>) => boolean

/**
 * Returns a test for the steps whose undo keeps its numbered key, or `undefined` if 0.12.0 had begun no undo. `branch`
 * is the name of the step's branch or item, if it has one.
 */
export const findOlderRollback = (run: LoadedRun): KeyTest | undefined => {
  const older = run.isInOldStep ? olderRollbackOf(run) : null
  if (older === null) return undefined
  return ({ n, seq, state }, branch, former) =>
    (seq === run.visit.seq ? older.parts.includes(n) : older.from <= seq && seq < run.visit.seq) &&
    // Format 1 stored no handlers, but its only compensation was `.compensate`.
    (older.isFormat1 === true || hadCompensate(former, state, branch))
}

/**
 * Lists the `.compensate` declarations of a handler that a deploy replaces. A branch that also undid unfinished work is
 * left out, because its stored handler looks the same as with `.undo`.
 */
export const formerCompensationsOf = (
  state: string,
  { compensated = false, policies, unfinishedBranches }: StoredHandler
): ReadonlyArray<FormerCompensation> => {
  const branches = compensated === true ? [""] : compensated || []
  return [
    ...(policies.some((policy) => policy.kind === "compensate" && !policy.undo) ? [{ state }] : []),
    ...branches.filter((branch) => !unfinishedBranches?.includes(branch)).map((branch) => ({ state, branch }))
  ]
}

const hadCompensate = (former: ReadonlyArray<FormerCompensation>, state: string, branch: string | undefined): boolean =>
  former.some(
    (entry) => entry.state === state && (entry.branch === branch || (entry.branch === "" && branch !== undefined))
  )
