/** Decides which data to delete when the browser storage is full. */
import { isEncoded } from "../../journal/encodedText.ts"
import { signalIdRetentionMillis } from "../../journal/messageIds.ts"
import { mayBeTrimmed } from "../../journal/runStatus.ts"
import { lateWorkPrefix, metadataEntryName } from "../../journal/storedNames.ts"
import type { MemoryDatabase } from "./MemoryDatabase.ts"
import type { MemoryRun } from "./MemoryRun.ts"
import { deleteRuns, isDeletable, trimHistory } from "./retention.ts"

export const hasPendingCancellation = ({ runs }: MemoryDatabase, key: number): boolean =>
  runs.get(key)?.inbox.some(({ kind }) => kind === "cancel" || kind === "terminate") ?? false

/**
 * Shortens each run's history to its workflow's limit, and drops the history of runs that are being cancelled. Steps
 * that a rollback needs are kept.
 */
export const trimHistories = (memory: MemoryDatabase, visitLimits: ReadonlyMap<string, number>): void => {
  for (const run of memory.runs.values()) {
    const limit = visitLimits.get(run.record.workflow) ?? Number.POSITIVE_INFINITY
    // Keep at least two steps, because the previous step may hold a reply that the requester has not read yet.
    const keepCount = hasPendingCancellation(memory, run.key) ? 1 : Math.max(2, limit)
    const currentVisit = run.visits.at(-1)!
    const idsSince = hasPendingCancellation(memory, run.key) ? undefined : currentVisit.at - signalIdRetentionMillis
    if (mayBeTrimmed(run.standing))
      trimHistory(run, currentVisit.seq + 1 - keepCount, Number.POSITIVE_INFINITY, idsSince)
  }
}

export const removeCancelled = (memory: MemoryDatabase): void => {
  // A child run can only be deleted after its parent. Parents come first in the map, so one pass is enough.
  for (const run of memory.runs.values())
    if (run.standing.status === "cancelled" && isDeletable(memory, run) && !mayHaveLeftWork(run))
      deleteRuns(memory, [run])
}

/** A stricter form of `findLeftWork`, which needs the journal's codec and so cannot be called in the middle of a write. */
const mayHaveLeftWork = (run: MemoryRun): boolean => {
  const metadata = run.writes.valuesAt(Number.POSITIVE_INFINITY, true)[metadataEntryName] ?? ""
  return run.parts.visitsToUndo.size > 0 || isEncoded(metadata) || metadata.includes(`"${lateWorkPrefix}`)
}
