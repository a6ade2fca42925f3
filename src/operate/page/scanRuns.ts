/** Goes through the runs that `Durable.list` would return, but holds only a page of them at a time. */
import { Array, Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { AnyDefinition } from "../../core/types/Table.ts"
import type { Client } from "../../durable/client/Client.ts"
import type { RunFilter } from "../../durable/client/DurableRun.ts"
import { type RunHeader, toHeader } from "../../durable/client/descendants.ts"
import { forEachRun, type PagingOptions, runsPerPage } from "../../durable/journal/forEachPage.ts"
import type { LoadedRun } from "../../durable/journal/Journal.ts"

/** Returns true if it stopped early, so that there may be older matches. */
export const scanRuns = (
  client: Client,
  given: RunFilter<AnyDefinition>,
  use: (run: LoadedRun) => void,
  options: PagingOptions
): Effect.Effect<boolean, JournalUnavailable> =>
  Effect.gen(function* () {
    const { graph, journal, migrations, views } = client
    const filter = { workflow: graph.name, ...client.toStoredFilter(given) }
    const places = filter.place === undefined ? [] : migrations.placesBefore(filter.place)
    if (places.length < 2) return yield* forEachRun(journal, filter, use, options)

    // A run that is not migrated yet may be stored under another state. So we search each such state, sort the
    // matches, and then load them again.
    const { before, isDone, limit = Infinity } = options
    const isMatch = (run: LoadedRun): boolean =>
      (filter.statuses?.includes(run.status) ?? true) && views.tryMigrate(run).visit.place === filter.place
    const matches: Array<RunHeader> = []
    for (const place of places) {
      const enough = matches.length + limit
      const paging = { before, isDone: () => matches.length >= enough }
      const candidates = place === filter.place ? filter : { ...filter, place, versionBelow: graph.version }
      yield* forEachRun(journal, candidates, (run) => isMatch(run) && matches.push(toHeader(run)), paging)
    }
    const newest = matches.sort((a, b) => b.key - a.key).slice(0, limit)
    for (const page of Array.chunksOf(newest, runsPerPage)) {
      if (isDone?.()) return true
      const loading = Effect.forEach(page, ({ id }) => journal.find(graph.name, id, true), { concurrency: "unbounded" })
      yield* Effect.map(loading, (runs) => {
        for (const [index, run] of runs.entries()) if (run?.key === page[index]!.key && isMatch(run)) use(run)
      })
    }
    return matches.length >= limit
  })
