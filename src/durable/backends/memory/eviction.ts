/** Data that a memory gives up when its storage is full. */
import { signalIdRetentionMillis } from "../../journal/messageIds.ts"
import { mayBeTrimmed } from "../../journal/runStatus.ts"
import type { Memory } from "./MemoryDatabase.ts"
import { isOver, remove, trim } from "./retention.ts"

/** Whether a run has been told to end. */
export const isToEnd = ({ runs }: Memory, key: number): boolean =>
  runs.get(key)?.inbox.some(({ kind }) => kind === "cancel" || kind === "terminate") ?? false

/** Deletes the visits beyond the limit of each workflow, and the history of runs that have been told to end. Steps to undo stay. */
export const trimHistories = (memory: Memory, keptVisits: ReadonlyMap<string, number>): void => {
  for (const run of memory.runs.values()) {
    const limit = keptVisits.get(run.record.workflow) ?? Number.POSITIVE_INFINITY
    // The visit before the present one may have a reply that its sender has not read yet.
    const kept = isToEnd(memory, run.key) ? 1 : Math.max(2, limit)
    const present = run.visits.at(-1)!
    const idsSince = isToEnd(memory, run.key) ? undefined : present.at - signalIdRetentionMillis
    if (mayBeTrimmed(run.standing)) trim(run, present.seq + 1 - kept, Number.POSITIVE_INFINITY, idsSince)
  }
}

export const removeCancelled = (memory: Memory): void => {
  // A caller comes before its callees, which stay as long as it does.
  for (const run of memory.runs.values())
    if (run.standing.status === "cancelled" && isOver(memory, run)) remove(memory, [run])
}
