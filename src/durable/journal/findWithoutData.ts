import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Journal, LoadedRun, RunLookup } from "./Journal.ts"
import { loadInPages } from "./loadInPages.ts"

const maxConcurrentLookups = 10

/**
 * Returns what `keep` makes of each of these runs that exists, in any order. The runs may lack their input, payload,
 * store and results.
 */
export const findWithoutData = <A>(
  journal: Journal,
  lookups: ReadonlyArray<RunLookup>,
  keep: (run: LoadedRun) => A
): Effect.Effect<ReadonlyArray<A>, JournalUnavailable> =>
  Effect.gen(function* () {
    const { shortcuts } = journal
    const found: Array<A> = []
    const add = (runs: ReadonlyArray<LoadedRun>) =>
      Effect.sync(() => {
        for (const run of runs) found.push(keep(run))
      })
    if (shortcuts === undefined)
      yield* Effect.forEach(
        lookups,
        ({ id, workflow }) => Effect.flatMap(journal.find(workflow, id, true), (run) => add(run ? [run] : [])),
        { concurrency: maxConcurrentLookups, discard: true }
      )
    else if (lookups.length > 0) {
      const keys = yield* shortcuts.findKeys(lookups)
      yield* loadInPages(
        shortcuts,
        keys.toSorted((a, b) => b - a),
        add,
        { withData: false }
      )
    }
    return found
  })
