/** The open runs that a worker finds at its start, for the log. Runs that any client or signal starts later are not among them. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { openStatuses } from "../../../core/base/status.ts"
import type { Counts, Journal } from "../../journal/Journal.ts"

const page = 100

/** Returns the key of the newest open run that was started until `now`. In a server, a later start may overtake this read. */
export const lastFound = Effect.fnUntraced(function* (
  journal: Journal,
  workflow: string,
  now: number
): Effect.fn.Return<number | undefined, JournalUnavailable> {
  const filter = { workflow, statuses: openStatuses }
  let runs = yield* journal.list(filter, undefined, 1, true)
  while (runs.length > 0) {
    const found = runs.find(({ startedAt }) => startedAt <= now)
    if (found !== undefined) return found.key
    runs = yield* journal.list(filter, runs.at(-1)!.key, page, true)
  }
  return undefined
})

/** Returns the numbers of open runs up to the key `last`. */
export const countsUpTo = Effect.fnUntraced(function* (
  journal: Journal,
  workflow: string,
  last: number
): Effect.fn.Return<Counts, JournalUnavailable> {
  const counts = { ...(yield* journal.counts(workflow, openStatuses)) }
  for (const status of openStatuses) {
    const total = counts[status] ?? 0
    if (total === 0) continue
    // A new run may leave its status between the two counts. That must not report a status that no older run has.
    const older = yield* journal.list({ workflow, statuses: [status] }, last + 1, 1, true)
    const newer = yield* journal.versions(workflow, status, last, total)
    counts[status] = older.length === 0 ? 0 : newer.reduce((left, { count }) => left - count, total)
  }
  return counts
})

/** Logs the numbers of open runs, by status. */
export const report = (
  workflow: string,
  { blocked, paused, queued, running, undoing, waiting }: Counts
): Effect.Effect<void> => {
  const counts = Object.entries({ running, waiting, queued, "being undone": undoing, paused, blocked })
    .filter(([, count = 0]) => count > 0)
    .map(([status, count]) => `${count} ${status}`)
  return counts.length === 0
    ? Effect.void
    : Effect.logInfo(`Workflow '${workflow}' started with runs in its journal: ${counts.join(", ")}`)
}
