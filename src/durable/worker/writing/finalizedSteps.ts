/** Describes the journal change that makes completed steps permanent. */
import { isDone } from "../../encoding/storedBranches.ts"
import type { Change, Part } from "../../journal/Journal.ts"
import { runEntries } from "../../journal/runEntries.ts"
import { partNumbers } from "../../records/parts.ts"
import type { FinalizedSteps } from "../owned/PendingChange.ts"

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
