/**
 * An expired child is kept for as long as its parent exists. If every batch of deletions began with the oldest run, it
 * would read all those children again. So a batch continues where the last full batch ended.
 */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { EndedStatus } from "../../core/base/status.ts"
import type { Journal } from "../journal/Journal.ts"

/** Like `Journal.purge`, but skips runs that ended before `from`, and returns the deleted runs. */
type PurgeFrom = (
  workflow: string,
  status: EndedStatus,
  endedBefore: number,
  limit: number,
  withParent: boolean,
  from: number
) => Effect.Effect<ReadonlyArray<{ readonly since: number; readonly origin: string | null }>, JournalUnavailable>

export const resumablePurge = (purgeFrom: PurgeFrom): Journal["purge"] => {
  const cursors = new Map<string, number>()
  const purge: Journal["purge"] = Effect.fnUntraced(function* (
    workflow,
    status,
    endedBefore,
    limit,
    withParent = true,
    onDeleted
  ) {
    const name = `${status} ${workflow}`
    const from = cursors.get(name)
    cursors.delete(name)
    const deleted = yield* purgeFrom(workflow, status, endedBefore, limit, withParent, from ?? Number.MIN_SAFE_INTEGER)
    for (const { origin } of deleted) if (origin !== null) onDeleted?.(origin)
    if (deleted.length === limit)
      cursors.set(
        name,
        deleted.reduce((last, { since }) => Math.max(last, since), 0)
      )
    if (deleted.length === limit || from === undefined) return deleted.length
    // Look at the skipped runs once more, because their parents may have been deleted meanwhile.
    return deleted.length + (yield* purge(workflow, status, endedBefore, limit - deleted.length, withParent, onDeleted))
  })
  return purge
}
