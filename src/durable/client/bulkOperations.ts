/**
 * Changes or deletes many runs in one go, for the CLI and the dashboard. Time passes between selecting the runs and
 * confirming the action, so each run is checked again first, and skipped if it has changed.
 */
import { Array, Clock, Effect, Hash } from "effect"
import { count } from "../../core/base/displayText.ts"
import { RunNotFound } from "../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { isEnded, type RunStatus } from "../../core/base/status.ts"
import { RunNotReady } from "../journal/durableErrors.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"
import { limitsNoteName } from "../journal/storedNames.ts"
import { readLimits } from "../journal/tagLimits.ts"

/** How many runs are changed together, in one transaction if the journal supports it. */
const batchSize = 100

export interface SelectedRun extends Pick<LoadedRun, "workflow" | "id"> {
  /** A hash of the run as it was when selected, used to detect that it has since changed or been replaced. */
  readonly stamp: number
}

/** A selected run that the bulk operation left unchanged, and why. */
export interface SkippedRun extends Pick<LoadedRun, "workflow" | "id"> {
  readonly why: string
}

/**
 * Selects a run for an operation that applies to `statuses`. The operation later skips the run if its status has
 * changed. For example, `retry` skips a blocked run that has since been cancelled.
 *
 * However, status changes are ignored if `statuses` includes `running`. So `cancel` still cancels a queued run that has
 * since started.
 */
export const selectRun = (statuses: ReadonlyArray<RunStatus>, run: LoadedRun): SelectedRun => {
  const { id, key, origin, since, status, workflow } = run
  const statusFields = statuses.includes("running") ? [] : [status, since]
  return { workflow, id, stamp: Hash.string(JSON.stringify([key, origin, ...statusFields])) }
}

export const applyToSelected = <E = never>(
  journal: Journal,
  statuses: ReadonlyArray<RunStatus>,
  runs: ReadonlyArray<SelectedRun>,
  operation: (run: LoadedRun) => Effect.Effect<void, E | RunNotFound | RunNotReady>
): Effect.Effect<ReadonlyArray<SkippedRun>, E | JournalUnavailable> => {
  const applyToRun = Effect.fnUntraced(function* ({ id, stamp, workflow }: SelectedRun) {
    const skip = (why: string): ReadonlyArray<SkippedRun> => [{ workflow, id, why }]
    const run = yield* journal.find(workflow, id, true)
    if (run === undefined) return skip("it was deleted")
    if (selectRun(statuses, run).stamp !== stamp)
      return skip(`it has changed or was replaced since it was selected, and is ${run.status}`)
    return yield* Effect.catch(Effect.as(operation(run), []), (error) => {
      if (error instanceof RunNotReady) return Effect.succeed(skip(error.needs ?? `it is ${error.status}`))
      if (!(error instanceof RunNotFound)) return Effect.fail(error)
      return Effect.succeed(skip(isEnded(run.status) ? `it is already ${run.status}` : "it has just ended"))
    })
  })
  return Effect.map(Effect.forEach(runs, applyToRun, { concurrency: batchSize }), Array.flatten)
}

export const describeChanged = (changedCount: number, total: number): string =>
  `${count(changedCount, "run")} changed${changedCount === total ? "" : `, ${total - changedCount} skipped`}`

type EndedRun = Pick<LoadedRun, "key" | "since" | "status" | "workflow">

/**
 * Returns the runs that are safe to delete in bulk. A failed run with steps left to undo must stay, because it is the
 * only record of those steps. A run that may still count towards a rate limit must stay too.
 */
export const filterRemovable = <R extends EndedRun>(
  journal: Journal,
  runs: ReadonlyArray<R>
): Effect.Effect<ReadonlyArray<R>, JournalUnavailable> =>
  Effect.gen(function* () {
    const now = yield* Clock.currentTimeMillis
    const windows = new Map<string, number>()
    for (const { workflow } of runs)
      if (!windows.has(workflow)) windows.set(workflow, yield* readRateWindowMillis(journal, workflow))
    const outsideRateWindow = runs.filter(({ since, workflow }) => since <= now - windows.get(workflow)!)
    return yield* Effect.filter(
      outsideRateWindow,
      ({ key, status }) =>
        status === "failed"
          ? Effect.map(journal.toUndo(key, undefined, 1), ({ length }) => length === 0)
          : Effect.succeed(true),
      { concurrency: batchSize }
    )
  })

export const readRateWindowMillis = (journal: Journal, workflow: string): Effect.Effect<number, JournalUnavailable> =>
  Effect.map(journal.note(limitsNoteName(workflow)), (note) => readLimits(note).rate?.window ?? 0)

/**
 * Deletes the ended runs among `runs`, and returns how many were deleted. It makes several passes, because a child can
 * only be deleted after its parent.
 */
export const removeAll = (journal: Journal, runs: ReadonlyArray<number>): Effect.Effect<number, JournalUnavailable> =>
  Effect.gen(function* () {
    let removed = 0
    for (let removedInPass = 1; removedInPass > 0 && removed < runs.length; removed += removedInPass) {
      removedInPass = 0
      for (const chunk of Array.chunksOf(runs, batchSize)) removedInPass += yield* journal.remove(chunk)
    }
    return removed
  })

/** Deletes the selected runs where possible. Returns the runs that were not deleted, each with the reason. */
export const removeSelected = (
  journal: Journal,
  statuses: ReadonlyArray<RunStatus>,
  runs: ReadonlyArray<SelectedRun>
): Effect.Effect<ReadonlyArray<SkippedRun>, JournalUnavailable> =>
  Effect.gen(function* () {
    const ended: Array<EndedRun & Pick<LoadedRun, "id">> = []
    const skipped = yield* applyToSelected(journal, statuses, runs, ({ id, key, since, status, workflow }) =>
      Effect.sync(() => void ended.push({ id, key, since, status, workflow }))
    )
    const removableKeys = new Set((yield* filterRemovable(journal, ended)).map(({ key }) => key))
    if ((yield* removeAll(journal, [...removableKeys])) === ended.length) return skipped
    const explainIfNotDeleted = Effect.fnUntraced(function* ({ id, key, status, workflow }: (typeof ended)[number]) {
      if (!removableKeys.has(key)) {
        const hasStepsToUndo = status === "failed" && (yield* journal.toUndo(key, undefined, 1)).length > 0
        return [{ workflow, id, why: hasStepsToUndo ? "it has steps to undo" : "it still counts towards a rate limit" }]
      }
      const run = yield* journal.find(workflow, id, true)
      if (run?.key !== key) return []
      return [{ workflow, id, why: isEnded(run.status) ? "its parent still exists" : `it is ${run.status}` }]
    })
    return [...skipped, ...(yield* Effect.forEach(ended, explainIfNotDeleted, { concurrency: batchSize })).flat()]
  })

export const describeRemoved = (removed: number, total: number): string => {
  const remaining = total - removed
  const why = "because of steps to undo, a rate limit or a caller that exists"
  return `${count(removed, "run")} deleted${remaining === 0 ? "" : `, ${remaining} kept ${why}`}`
}
