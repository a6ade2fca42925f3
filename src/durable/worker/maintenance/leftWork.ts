/**
 * An ended run may be the only record that a charge is still in effect. Retention, the CLI and the dashboard all ask
 * here before they delete a run, and keep it until an operator has resolved it.
 */
import { Effect } from "effect"
import { CodecNeeded, isEncoded } from "../../journal/encodedText.ts"
import type { Journal, LoadedRun } from "../../journal/Journal.ts"
import { metadataEntryName } from "../../journal/storedNames.ts"
import type { JournalEffect } from "../../records/declareRecord.ts"
import { hasStoredStepsToUndo, readLateSteps } from "../undo/storedSteps.ts"
import { filterMayHaveLateWork, findRunsWithSteps } from "./runsWithSteps.ts"

export const hasStepsToUndo = "it has steps to undo"

export const isUnreadable = "only the journal's codec can tell whether it has steps to undo"

type EndedRun = Pick<LoadedRun, "key" | "workflow" | "id" | "status">

/** Each check may load a run. */
const maxConcurrentChecks = 10

/** Returns why a run must be kept, by the run's key. */
export const findLeftWork = (
  journal: Journal,
  runs: ReadonlyArray<EndedRun>
): JournalEffect<ReadonlyMap<number, string>> =>
  Effect.gen(function* () {
    const reasons = new Map<number, string>()
    const check = (runs: ReadonlyArray<EndedRun>, hasLeftWork: (run: EndedRun) => JournalEffect<boolean>) =>
      Effect.forEach(
        runs,
        (run) =>
          hasLeftWork(run).pipe(
            Effect.map((isLeft) => isLeft && reasons.set(run.key, hasStepsToUndo)),
            Effect.catchDefect((defect) =>
              defect instanceof CodecNeeded ? Effect.succeed(reasons.set(run.key, isUnreadable)) : Effect.die(defect)
            )
          ),
        { concurrency: maxConcurrentChecks, discard: true }
      )
    // The steps of a run that has reached an exit are meant to stay in effect.
    const stopped = runs.filter(({ status }) => status === "failed" || status === "cancelled")
    const withSteps = yield* findRunsWithSteps(journal, stopped)
    yield* check(
      stopped.filter(({ key }) => withSteps.has(key)),
      (run) =>
        run.status === "failed" || withSteps.get(run.key)!.hasOwnStep
          ? Effect.succeed(true)
          : hasStoredStepsToUndo(journal, run, undefined)
    )
    const others = runs.filter(({ key }) => !reasons.has(key))
    yield* check(yield* filterMayHaveLateWork(journal, others), (run) => hasLateWork(journal, run))
    return reasons
  })

/**
 * Late work is recorded in the run's metadata. If even the journal's codec cannot decode that, the key is gone. Nobody
 * could resolve the run then, so it would stay forever.
 */
const hasLateWork = (journal: Journal, { id, key, workflow }: EndedRun): JournalEffect<boolean> =>
  Effect.map(journal.find(workflow, id, true), (run) => {
    if (run?.key !== key) return false
    if (journal.codec !== undefined && isEncoded(run.cells[metadataEntryName] ?? "")) return false
    return readLateSteps(run).length > 0
  })
