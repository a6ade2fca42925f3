/** Members of a journal in a file that read runs and their history. They do not depend on the runs that this process owns. */
import { Effect } from "effect"
import type { Counts, Journal } from "../../journal/Journal.ts"
import type { Database } from "./Database.ts"
import type { Runs } from "./Runs.ts"

type Reading = Pick<
  Journal,
  | "find"
  | "list"
  | "visits"
  | "toUndo"
  | "cellsAt"
  | "counts"
  | "versions"
  | "backlog"
  | "firstVisit"
  | "namedSignals"
  | "stamps"
  | "past"
  | "over"
>

/** Number of runs that are counted at once, as counting blocks the event loop. */
const countedAtOnce = 10_000

export const reading = (database: Database, runs: Runs): Reading => ({
  find: (workflow, id) =>
    database.read(() => {
      const run = runs.find(workflow, id)
      return run && runs.load(run)
    }),
  list: (filter, before, limit) => database.read(() => runs.list(filter, before ?? Number.POSITIVE_INFINITY, limit)),
  visits: (run, from, limit) => database.read(() => runs.visits(run, from, limit)),
  toUndo: (run, before, limit, from = 0) => database.read(() => runs.toUndo(run, before, limit, from)),
  cellsAt: (run, seq) => database.read(() => runs.cells(run, seq)),
  counts: (workflow, statuses, { limit = Number.POSITIVE_INFINITY, place } = {}) =>
    Effect.gen(function* () {
      const counts: { -readonly [S in keyof Counts]: Counts[S] } = {}
      for (let rest = statuses.map((status) => ({ status, before: Number.POSITIVE_INFINITY })); rest.length > 0; ) {
        const pages = yield* database.read(() =>
          rest.map(({ before, status }) => {
            const most = Math.min(countedAtOnce, limit - (counts[status] ?? 0))
            return { status, most, ...runs.count(workflow, status, place, before, most) }
          })
        )
        for (const { count, status } of pages) if (count > 0) counts[status] = (counts[status] ?? 0) + count
        rest = pages.flatMap(({ count, last, most, status }) =>
          count === most && counts[status]! < limit ? [{ status, before: last }] : []
        )
        if (rest.length > 0) yield* Effect.yieldNow
      }
      return counts
    }),
  versions: (workflow, status, after, limit) => database.read(() => runs.versions(workflow, status, after, limit)),
  backlog: (workflow, now) => database.read(() => runs.backlog(workflow, now)),
  firstVisit: (run, places, from) => database.read(() => runs.firstVisit(run, places, from)),
  namedSignals: (run) => database.read(() => runs.namedSignals(run)),
  stamps: (keys) => database.read(() => runs.stamps(keys)),
  past: (run) => database.read(() => runs.past(run)),
  over: (run) => database.read(() => runs.over(run))
})
