/**
 * Deletes expired runs in batches. Some have to stay, because their parent exists or they have left work. If every batch
 * began with the oldest run, it would read all of those again. So a batch continues where the last full batch ended.
 */
import { Effect } from "effect"
import type { ExpiredRun, Expiry, Journal } from "../../journal/Journal.ts"
import type { JournalEffect } from "../../records/declareRecord.ts"
import { findLeftWork } from "./leftWork.ts"

type Position = Pick<ExpiredRun, "since" | "key">

const beginning: Position = { since: Number.MIN_SAFE_INTEGER, key: 0 }

const maxPageLength = 1000

const positions = new WeakMap<Journal, Map<string, Position>>()

/** Returns the deleted runs, which are at most `limit`. `onKept` may be called twice for one run. */
export const purgeExpired = (
  journal: Journal,
  expiry: Expiry,
  limit: number,
  onKept?: (id: string, why: string) => void
): JournalEffect<ReadonlyArray<ExpiredRun>> =>
  Effect.gen(function* () {
    const { status, workflow } = expiry
    const name = `${status} ${workflow}`
    const lastBatchEnds = positions.get(journal) ?? new Map<string, Position>()
    positions.set(journal, lastBatchEnds)
    const resumeAt = lastBatchEnds.get(name)
    lastBatchEnds.delete(name)
    const deleted: Array<ExpiredRun> = []

    const purgeAfter = Effect.fnUntraced(function* (start: Position) {
      // The pages grow, so that thousands of kept runs take few queries.
      for (let [after, length] = [start, limit]; deleted.length < limit; length = Math.min(2 * length, maxPageLength)) {
        const page = yield* journal.expired(expiry, after, length)
        const reasons = yield* findLeftWork(
          journal,
          page.map((run) => ({ ...run, workflow, status }))
        )
        for (const { id, key } of page) if (reasons.has(key)) onKept?.(id, reasons.get(key)!)
        const deletable = page.filter(({ key }) => !reasons.has(key))
        const batch = deletable.slice(0, limit - deleted.length)
        const keys = new Set(
          batch.length === 0
            ? []
            : yield* journal.purge(
                expiry,
                batch.map(({ key }) => key)
              )
        )
        deleted.push(...batch.filter(({ key }) => keys.has(key)))
        const isPageDone = batch.length === deletable.length
        if (isPageDone && page.length < length) return
        const { key, since } = (isPageDone ? page : batch).at(-1)!
        after = { key, since }
      }
    })

    if (resumeAt !== undefined) yield* purgeAfter(resumeAt)
    // Look at the skipped runs once more, because their parents may have been deleted meanwhile.
    yield* purgeAfter(beginning)
    const last = deleted[limit - 1]
    if (last !== undefined) lastBatchEnds.set(name, { key: last.key, since: last.since })
    return deleted
  })
