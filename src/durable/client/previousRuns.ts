/**
 * Finds earlier runs that had the same id as a given run. A signal with the `start` option can give an ended run's id
 * to a new run, which continues the same event stream. Stream readers and repeated requests may therefore need data
 * from the earlier runs.
 */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { forEachRun } from "../journal/forEachPage.ts"
import type { Asked, Journal, LoadedRun } from "../journal/Journal.ts"
import { formerId, hasGivenUpId } from "../journal/signalWithStart.ts"

/**
 * Runs with the same id share one event stream, in which `run`'s own entries begin at number `end`. Returns the earlier
 * runs that wrote the entries from `first` up to `end`, oldest first.
 */
export const findPreviousRuns = Effect.fnUntraced(function* (
  journal: Journal,
  run: LoadedRun,
  first: number,
  end: number
): Effect.fn.Return<ReadonlyArray<LoadedRun>, JournalUnavailable> {
  const previousRuns: Array<LoadedRun> = []
  for (let begin = end; begin > first;) {
    const previous = yield* findPreviousRun(journal, run, (previousRuns.at(-1) ?? run).key)
    // A gap in the entry numbers means that runs were deleted. A deletion can restart the numbering, so stop before any
    // older run.
    if (previous?.stream?.next !== begin) break
    previousRuns.push(previous)
    // The previous run has a stream, so this journal must implement `batches`.
    begin = (yield* journal.batches(previous.key, first, 0, 1)).batches[0]?.n ?? first
  }
  return previousRuns.reverse()
})

export const findRequestInPreviousRuns = Effect.fnUntraced(function* (
  journal: Journal,
  run: LoadedRun,
  signal: string,
  id: string
): Effect.fn.Return<Asked | undefined, JournalUnavailable> {
  for (let { key } = run; ;) {
    const previous: LoadedRun | undefined = yield* findPreviousRun(journal, run, key)
    if (previous === undefined) return undefined
    key = previous.key
    const request = yield* journal.asked(key, signal, id)
    if (request !== undefined) return request
  }
})

const findPreviousRun = (
  journal: Journal,
  { id, workflow }: Pick<LoadedRun, "id" | "workflow">,
  key: number
): Effect.Effect<LoadedRun | undefined, JournalUnavailable> =>
  Effect.gen(function* () {
    let previousId: string | undefined
    const check = (run: LoadedRun): void => {
      if (run.id === formerId(id, run.key) && hasGivenUpId(run)) previousId ??= run.id
    }
    const paging = { before: key, isDone: () => previousId !== undefined, withData: false }
    yield* forEachRun(journal, { workflow, idPrefix: `${id}~` }, check, paging)
    // Read the run again, because a list may omit the position at which the run's event stream ends.
    return previousId === undefined ? undefined : yield* journal.find(workflow, previousId, true)
  })
