/**
 * Reads all runs that match a filter, one page at a time. Other operations can use the journal between two pages.
 */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Journal, LoadedRun, RunFilter } from "./Journal.ts"

/**
 * Calls `use` with each page of runs, the newest first. `page` is the number of runs that are read at once. Their stores may lack long
 * lists, unless `withLists` is set.
 */
export const forEachPage = <E = never>(
  journal: Journal,
  filter: RunFilter,
  use: (runs: ReadonlyArray<LoadedRun>) => Effect.Effect<void, E>,
  { page = 200, withLists = false }: { readonly page?: number; readonly withLists?: boolean } = {}
): Effect.Effect<void, E | JournalUnavailable> => {
  const next = (last: number | undefined): Effect.Effect<void, E | JournalUnavailable> =>
    Effect.flatMap(journal.list(filter, last, page, !withLists), (runs) =>
      Effect.andThen(use(runs), runs.length < page ? Effect.void : Effect.suspend(() => next(runs.at(-1)!.key)))
    )
  return next(undefined)
}
