/**
 * Logs how many open runs a worker finds in the journal when it starts. Runs that are created after that are not
 * counted.
 */
import { Effect } from "effect"
import { log } from "../../../core/base/log.ts"
import { openStatuses } from "../../../core/base/status.ts"
import { forEachRun } from "../../journal/forEachPage.ts"
import type { LoadedRun } from "../../journal/Journal.ts"
import type { JournalEffect } from "../../records/declareRecord.ts"
import type { WorkerHost } from "../host/WorkerHost.ts"

/**
 * Returns the key of the newest open run that had started by `now`. More runs may be created before the database
 * executes the query, so we check `startedAt`.
 */
export const findNewestOpenRun = ({ code, journal }: WorkerHost, now: number): JournalEffect<number | undefined> =>
  Effect.gen(function* () {
    const filter = { workflow: code.graph.name, statuses: openStatuses }
    const [newest] = yield* journal.list(filter, undefined, 1, true)
    if (newest === undefined || newest.startedAt <= now) return newest?.key
    let found: number | undefined
    const check = ({ key, startedAt }: LoadedRun): void => {
      if (startedAt <= now) found ??= key
    }
    yield* forEachRun(journal, filter, check, {
      before: newest.key,
      isDone: () => found !== undefined,
      withData: false
    })
    return found
  })

export const logOpenRuns = ({ code, journal }: WorkerHost, last: number): JournalEffect<void> =>
  Effect.gen(function* () {
    const workflow = code.graph.name
    const counts = { ...(yield* journal.counts(workflow, openStatuses)) }
    for (const status of openStatuses) {
      const total = counts[status] ?? 0
      if (total === 0) continue
      // Count the runs that existed at startup by subtracting the newer runs from the total. A newer run that changes
      // status between the queries would be miscounted, so also check that an older run with this status exists.
      const older = yield* journal.list({ workflow, statuses: [status] }, last + 1, 1, true)
      const newer = yield* journal.versions(workflow, status, last, total)
      counts[status] = older.length === 0 ? 0 : newer.reduce((remaining, { count }) => remaining - count, total)
    }
    const { blocked, paused, queued, running, undoing, waiting } = counts
    const found = Object.entries({ running, waiting, queued, "being undone": undoing, paused, blocked })
      .filter(([, count = 0]) => count > 0)
      .map(([status, count]) => `${count} ${status}`)
    if (found.length > 0)
      yield* log("Info", `Workflow '${workflow}' started with runs in its journal: ${found.join(", ")}`)
  })
