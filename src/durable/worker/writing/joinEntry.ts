/**
 * Chooses the join summary to write with a status or a transition. A run that is cancelled or times out while it is
 * unloaded never starts its waiting branches again, so nothing else would record why they have ended.
 */
import type { InterruptReason } from "../../../core/types/Event.ts"
import type { Entries } from "../../journal/runEntries.ts"
import { withInterruptReason } from "../../records/joins.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"

export const joinEntryOf = (owned: OwnedRun): Entries | undefined => {
  const { key, loaded, run, seq, visit } = owned
  const entry = visit.join.summary?.entry
  const reason = run.node.hasJoin ? whyWorkHasStopped(owned) : undefined
  return (reason && withInterruptReason(key, seq, entry ?? loaded.cells, reason)) ?? entry
}

const whyWorkHasStopped = ({ host, loaded, stop, visit }: OwnedRun): InterruptReason | undefined => {
  if (visit.join.hasExpiredUnloaded) return "timedOut"
  if (visit.isInFinalWork) return undefined
  if (stop.isCancelledOrTerminated) return "cancelled"
  return loaded.deadline !== undefined && loaded.deadline <= host.now() ? "timedOut" : undefined
}
