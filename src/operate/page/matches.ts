/**
 * Reads the runs that match a search, status by status, for the counts and for the choice of bulk actions. The database
 * cannot count them, because errors and times are compared here. So only the newest runs of each status are read.
 */
import { Clock, Effect } from "effect"
import { type RunStatus, runStatuses } from "../../core/base/status.ts"
import type { Client } from "../../durable/client/Client.ts"
import type { Counts, LoadedRun } from "../../durable/journal/Journal.ts"
import { withoutData } from "../../durable/journal/runSize.ts"
import { hasSearch, makeRunMatcher, searchableStatuses } from "./filter.ts"
import { pageSize, scansOfStatus } from "./runLists.ts"
import type { JournalEffect } from "./Site.ts"

export interface Matches {
  readonly runs: ReadonlyArray<LoadedRun>
  /** The statuses in which older runs may match too. */
  readonly partialStatuses: ReadonlySet<RunStatus>
}

const maxReadPerStatus = 1000

/** `totals` has the counts of all runs. Without a search, they are right already, so only the selected status is read. */
export const readMatches = (
  clients: ReadonlyArray<Client>,
  query: URLSearchParams,
  totals: Counts
): JournalEffect<Matches> =>
  Effect.gen(function* () {
    const isMatch = makeRunMatcher(query, yield* Clock.currentTimeMillis)
    const statuses = searchableStatuses(query, runStatuses).filter(
      (status) => (totals[status] ?? 0) > 0 && (hasSearch(query) || status === query.get("status"))
    )
    const runs: Array<LoadedRun> = []
    const partialStatuses = new Set<RunStatus>()
    for (const status of statuses) {
      const scans = scansOfStatus(clients, query, status)
      const limit = Math.max(pageSize, Math.floor(maxReadPerStatus / scans.length))
      for (const scan of scans) {
        const add = (run: LoadedRun) => isMatch(scan.clientOf(run), run) && runs.push(withoutData(run))
        if (yield* scan.forEachRun(add, { limit, withData: false })) partialStatuses.add(status)
      }
    }
    return { runs, partialStatuses }
  })
