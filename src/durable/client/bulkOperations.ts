/**
 * Operations on many runs at once.
 */
import { Array, Clock, Effect } from "effect"
import type { RunNotFound } from "../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { count } from "../../core/base/words.ts"
import type { RunNotReady } from "../journal/durableErrors.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"
import { limitsName } from "../journal/names.ts"
import { readLimits } from "../journal/tagLimits.ts"

/** Number of runs that are changed together, in one transaction if the journal supports that. */
const batch = 100

/** Changes runs, and returns how many it has changed. Skips runs that do not exist, or whose status does not allow the change. */
export const steerAll = <A>(
  runs: ReadonlyArray<A>,
  steer: (run: A) => Effect.Effect<void, JournalUnavailable | RunNotFound | RunNotReady>
): Effect.Effect<number, JournalUnavailable> =>
  Effect.map(
    Effect.forEach(
      runs,
      (run) =>
        Effect.as(steer(run), 1).pipe(
          Effect.catchTags({ RunNotFound: () => Effect.succeed(0), RunNotReady: () => Effect.succeed(0) })
        ),
      { concurrency: batch }
    ),
    (done) => done.reduce<number>((sum, one) => sum + one, 0)
  )

/** Describes the result of `steerAll` for `all` runs. */
export const describeSteered = (steered: number, all: number): string => {
  const skipped = steered === all ? "" : `, ${all - steered} skipped: try a single run to see the reason`
  return `${count(steered, "run")} changed${skipped}`
}

/** Properties of an ended run that say whether it can be deleted together with others. */
export type EndedRun = Pick<LoadedRun, "key" | "since" | "status" | "workflow">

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
  Effect.map(journal.note(limitsName(workflow)), (note) => readLimits(note).rate?.window ?? 0)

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

/** Describes the result of `removeAll` for `all` runs. */
export const describeRemoved = (removed: number, all: number): string => {
  const kept = all - removed
  const why = "because of steps to undo, a rate limit or a caller that exists"
  return `${count(removed, "run")} deleted${kept === 0 ? "" : `, ${kept} kept ${why}`}`
}
