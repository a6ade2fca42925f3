/** Runs that have given up their id. Each later run of the id continues the stream of the one before it. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Asked, Journal, LoadedRun } from "../journal/Journal.ts"
import { formerId, hasGivenUpId } from "../journal/signalWithStart.ts"

/** Number of runs that are read at once. */
const page = 20

/** Returns the runs with the entries from the number `first` up to `end`, where those of `run` begin. The oldest comes first. */
export const formerRuns = Effect.fnUntraced(function* (
  journal: Journal,
  run: LoadedRun,
  first: number,
  end: number
): Effect.fn.Return<ReadonlyArray<LoadedRun>, JournalUnavailable> {
  const found: Array<LoadedRun> = []
  for (let begin = end; begin > first; ) {
    const former = yield* lastBefore(journal, run, (found.at(-1) ?? run).key)
    // Retention has deleted entries in between. The numbers may have begun anew since.
    if (former?.stream?.next !== begin) break
    found.push(former)
    // A journal with a stream has batches.
    begin = (yield* journal.batches!(former.key, first, 0, 1)).batches[0]?.n ?? first
  }
  return found.reverse()
})

/** Finds a request among the runs that had the id before `run`. */
export const askedEarlier = Effect.fnUntraced(function* (
  journal: Journal,
  run: LoadedRun,
  signal: string,
  id: string
): Effect.fn.Return<Asked | undefined, JournalUnavailable> {
  for (let { key } = run; ; ) {
    const former: LoadedRun | undefined = yield* lastBefore(journal, run, key)
    if (former === undefined) return undefined
    key = former.key
    const asked = yield* journal.asked(key, signal, id)
    if (asked !== undefined) return asked
  }
})

const lastBefore = (
  journal: Journal,
  { id, workflow }: Pick<LoadedRun, "id" | "workflow">,
  key: number
): Effect.Effect<LoadedRun | undefined, JournalUnavailable> =>
  Effect.flatMap(journal.list({ workflow, idPrefix: `${id}~` }, key, page, true), (runs) => {
    const former = runs.find((run) => run.id === formerId(id, run.key) && hasGivenUpId(run))
    // A list may leave out the end of the stream.
    if (former !== undefined) return journal.find(workflow, former.id, true)
    return runs.length < page ? Effect.undefined : lastBefore(journal, { id, workflow }, runs.at(-1)!.key)
  })
