/** Tells from the journal whether a run, or one of its descendants, still has something to undo. */
import { Effect } from "effect"
import { isEnded } from "../../../core/base/status.ts"
import { durableChildCallOf } from "../../encoding/childSteps.ts"
import type { Journal, LoadedRun, Step } from "../../journal/Journal.ts"
import type { JournalEffect } from "../../records/declareRecord.ts"
import { readLastFinalVisit } from "../../records/entries.ts"
import { relativesNote } from "../../records/journalNotes.ts"
import { readLateWork, readMetadata } from "../../records/metadata.ts"
import { workflowOf } from "../../records/parts.ts"
import { addedCompensationsFor, readAddedCompensations } from "../../versions/addedCompensations.ts"

/** Without it, only the compensations that a deploy has recorded count as added. */
type FindCode = ((workflow: string) => Parameters<typeof readAddedCompensations>[2]) | undefined

/**
 * Returns the interrupted steps that were still running when their compensations ran, latest first. Such a step may
 * have taken effect after being undone.
 */
export const readLateSteps = ({ cells }: LoadedRun): ReadonlyArray<Pick<Step, "kind" | "name" | "seq" | "state">> =>
  readLateWork(Object.entries(readMetadata(cells)))
    .map(({ name, seq, state }) => ({ kind: "unfinished" as const, name, seq, state }))
    .reverse()

/** False only for the call of a child that has ended, and has nothing to undo. */
export const needsUndo = (journal: Journal, step: Step, findCode: FindCode): JournalEffect<boolean> =>
  Effect.gen(function* () {
    const [call] = durableChildCallOf(step)
    const run = call && (yield* journal.find(workflowOf(call), call.name))
    if (run === undefined || !isEnded(run.status)) return true
    return yield* (run.status === "done" ? hasStepsToUndo : hasStoredStepsToUndo)(journal, run, findCode)
  })

/** Whether the journal lists a step to undo in the run, or in one of its descendants. */
export const hasStoredStepsToUndo = (
  journal: Journal,
  run: Pick<LoadedRun, "key">,
  findCode: FindCode
): JournalEffect<boolean> =>
  Effect.gen(function* () {
    for (const step of yield* journal.toUndo(run.key, undefined, Number.MAX_SAFE_INTEGER))
      if (yield* needsUndo(journal, step, findCode)) return true
    return false
  })

/** Whether rolling back a finished run might call any compensation, in the run itself or in one of its descendants. */
export const hasStepsToUndo = (journal: Journal, run: LoadedRun, findCode: FindCode): JournalEffect<boolean> =>
  Effect.gen(function* () {
    if (yield* hasStoredStepsToUndo(journal, run, findCode)) return true
    for (const { id, kind, seq, workflow } of yield* relativesNote(journal, run).read) {
      const retriedChild =
        kind === "callee" && seq >= readLastFinalVisit(run) ? yield* journal.find(workflow, id) : undefined
      if (
        retriedChild !== undefined &&
        (!isEnded(retriedChild.status) || (yield* hasStepsToUndo(journal, retriedChild, findCode)))
      )
        return true
    }
    const added = yield* readAddedCompensations(journal, run.workflow, findCode?.(run.workflow))
    return addedCompensationsFor(added, run).length > 0
  })
