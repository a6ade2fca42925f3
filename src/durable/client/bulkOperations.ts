/**
 * Operations on many runs at once.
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

/** Number of runs that are changed together, in one transaction if the journal supports that. */
const batch = 100

/** Run that was selected for an operation. */
export interface Chosen extends Pick<LoadedRun, "workflow" | "id"> {
  /** Hash of the properties that the run must still have when the operation reaches it. */
  readonly stamp: number
}

/** Selected run that an operation has not changed. */
export interface Skipped extends Pick<LoadedRun, "workflow" | "id"> {
  readonly why: string
}

/**
 * Selects a run for an operation on runs with `statuses`. An operation for running runs follows them: `cancel` reaches a run that was queued
 * and has begun since. The others need the run as it was: `retry` skips a blocked run that an operator has cancelled since.
 */
export const chosenFor = (statuses: ReadonlyArray<RunStatus>, run: LoadedRun): Chosen => {
  const { id, key, origin, since, status, workflow } = run
  const standing = statuses.includes("running") ? [] : [status, since]
  return { workflow, id, stamp: Hash.string(JSON.stringify([key, origin, ...standing])) }
}

/** Changes the runs that were selected for `statuses`. Returns those that it has skipped. */
export const steerAll = <E = never>(
  journal: Journal,
  statuses: ReadonlyArray<RunStatus>,
  runs: ReadonlyArray<Chosen>,
  steer: (run: LoadedRun) => Effect.Effect<void, E | RunNotFound | RunNotReady>
): Effect.Effect<ReadonlyArray<Skipped>, E | JournalUnavailable> => {
  const steerOne = Effect.fnUntraced(function* ({ id, stamp, workflow }: Chosen) {
    const skip = (why: string): ReadonlyArray<Skipped> => [{ workflow, id, why }]
    const run = yield* journal.find(workflow, id, true)
    if (run === undefined) return skip("it was deleted")
    if (chosenFor(statuses, run).stamp !== stamp)
      return skip(`it has changed or was replaced since it was selected, and is ${run.status}`)
    return yield* Effect.catch(Effect.as(steer(run), []), (error) => {
      if (error instanceof RunNotReady) return Effect.succeed(skip(error.needs ?? `it is ${error.status}`))
      if (!(error instanceof RunNotFound)) return Effect.fail(error)
      return Effect.succeed(skip(isEnded(run.status) ? `it is already ${run.status}` : "it has just ended"))
    })
  })
  return Effect.map(Effect.forEach(runs, steerOne, { concurrency: batch }), Array.flatten)
}

/** Describes the result of `steerAll` for `all` runs. */
export const describeSteered = (steered: number, all: number): string =>
  `${count(steered, "run")} changed${steered === all ? "" : `, ${all - steered} skipped`}`

/** Properties of an ended run that say whether it can be deleted together with others. */
type EndedRun = Pick<LoadedRun, "key" | "since" | "status" | "workflow">

/**
 * Returns the runs that can be deleted together with others. A failed run with steps to undo is left out, because it is the only record of
 * these steps. So is a run that may still count for a rate limit.
 */
export const removable = <R extends EndedRun>(
  journal: Journal,
  runs: ReadonlyArray<R>
): Effect.Effect<ReadonlyArray<R>, JournalUnavailable> =>
  Effect.gen(function* () {
    const now = yield* Clock.currentTimeMillis
    const windows = new Map<string, number>()
    for (const { workflow } of runs)
      if (!windows.has(workflow)) windows.set(workflow, yield* rateWindow(journal, workflow))
    const old = runs.filter(({ since, workflow }) => since <= now - windows.get(workflow)!)
    return yield* Effect.filter(
      old,
      ({ key, status }) =>
        status === "failed"
          ? Effect.map(journal.toUndo(key, undefined, 1), ({ length }) => length === 0)
          : Effect.succeed(true),
      { concurrency: batch }
    )
  })

/** Reads for how many milliseconds an ended run may still count for the rate limit of its workflow; 0 without such a limit. */
export const rateWindow = (journal: Journal, workflow: string): Effect.Effect<number, JournalUnavailable> =>
  Effect.map(journal.note(limitsNoteName(workflow)), (note) => readLimits(note).rate?.window ?? 0)

/** Deletes the ended runs among `runs`, callers before their callees. Returns the number of deleted runs. */
export const removeAll = (journal: Journal, runs: ReadonlyArray<number>): Effect.Effect<number, JournalUnavailable> =>
  Effect.gen(function* () {
    let removed = 0
    for (let last = 1; last > 0 && removed < runs.length; removed += last) {
      last = 0
      for (const some of Array.chunksOf(runs, batch)) last += yield* journal.remove(some)
    }
    return removed
  })

/** Deletes the runs that were selected for `statuses`. Returns those that it has kept. */
export const removeChosen = (
  journal: Journal,
  statuses: ReadonlyArray<RunStatus>,
  runs: ReadonlyArray<Chosen>
): Effect.Effect<ReadonlyArray<Skipped>, JournalUnavailable> =>
  Effect.gen(function* () {
    const ended: Array<EndedRun & Pick<LoadedRun, "id">> = []
    const changed = yield* steerAll(journal, statuses, runs, ({ id, key, since, status, workflow }) =>
      Effect.sync(() => void ended.push({ id, key, since, status, workflow }))
    )
    const free = new Set((yield* removable(journal, ended)).map(({ key }) => key))
    if ((yield* removeAll(journal, [...free])) === ended.length) return changed
    const whyKept = Effect.fnUntraced(function* ({ id, key, status, workflow }: (typeof ended)[number]) {
      if (!free.has(key)) {
        const isOwing = status === "failed" && (yield* journal.toUndo(key, undefined, 1)).length > 0
        return [{ workflow, id, why: isOwing ? "it has steps to undo" : "it counts for a rate limit" }]
      }
      const run = yield* journal.find(workflow, id, true)
      if (run?.key !== key) return []
      return [{ workflow, id, why: isEnded(run.status) ? "its parent still exists" : `it is ${run.status}` }]
    })
    return [...changed, ...(yield* Effect.forEach(ended, whyKept, { concurrency: batch })).flat()]
  })

/** Describes the result of `removeAll` for `all` runs. */
export const describeRemoved = (removed: number, all: number): string => {
  const kept = all - removed
  const why = "because of steps to undo, a rate limit or a caller that exists"
  return `${count(removed, "run")} deleted${kept === 0 ? "" : `, ${kept} kept ${why}`}`
}
