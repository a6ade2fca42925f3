/** The open runs that a worker finds at its start, for the log. Runs that any client or signal starts later are not among them. */
import { Effect } from "effect"
import { openStatuses } from "../../../core/base/status.ts"
import type { JournalEffect } from "../../records/declareRecord.ts"
import type { Host } from "../WorkerHost.ts"

const page = 100

/** Returns the key of the newest open run that was started until `now`. In a server, a later start may overtake this read. */
export const lastFound = ({ code, journal }: Host, now: number): JournalEffect<number | undefined> =>
  Effect.gen(function* () {
    const filter = { workflow: code.graph.name, statuses: openStatuses }
    let runs = yield* journal.list(filter, undefined, 1, true)
    while (runs.length > 0) {
      const found = runs.find(({ startedAt }) => startedAt <= now)
      if (found !== undefined) return found.key
      runs = yield* journal.list(filter, runs.at(-1)!.key, page, true)
    }
    return undefined
  })

/** Logs the numbers of open runs up to the key `last`, by status. */
export const logFound = ({ code, journal }: Host, last: number): JournalEffect<void> =>
  Effect.gen(function* () {
    const workflow = code.graph.name
    const counts = { ...(yield* journal.counts(workflow, openStatuses)) }
    for (const status of openStatuses) {
      const total = counts[status] ?? 0
      if (total === 0) continue
      // A new run may leave its status between the two counts. That must not report a status that no older run has.
      const older = yield* journal.list({ workflow, statuses: [status] }, last + 1, 1, true)
      const newer = yield* journal.versions(workflow, status, last, total)
      counts[status] = older.length === 0 ? 0 : newer.reduce((left, { count }) => left - count, total)
    }
    const { blocked, paused, queued, running, undoing, waiting } = counts
    const found = Object.entries({ running, waiting, queued, "being undone": undoing, paused, blocked })
      .filter(([, count = 0]) => count > 0)
      .map(([status, count]) => `${count} ${status}`)
    if (found.length > 0)
      yield* Effect.logInfo(`Workflow '${workflow}' started with runs in its journal: ${found.join(", ")}`)
  })
