/** Reads from a run's rows whether it is in final work. An executing run keeps track of that in `CurrentVisit`. */
import type { Machine } from "../../../core/engine/visit/Visit.ts"
import { readListRow } from "../../encoding/listRows.ts"
import { parseCheckpoint, startLayer } from "../../journal/checkpointData.ts"
import type { LoadedRun } from "../../journal/Journal.ts"
import { crashNoticedAt } from "../../records/crashes.ts"
import { readLastFinalVisit } from "../../records/entries.ts"
import { partNumbers } from "../../records/parts.ts"

/**
 * No write marks the entry into a run's first state, so there any sign of a start counts. A checkpoint is such a sign,
 * unless its writer knew better. For example, a child may be unloaded just because its parent forbids it to start.
 * A crash is another sign, unless it was noticed before the run's planned start.
 */
export const hasPassedPointOfNoReturn = (run: LoadedRun, now: number): boolean => {
  const { notes, visit } = run
  if (visit.seq > 0) return readLastFinalVisit(run) === visit.seq
  const { begun, isUnstarted, limits } = parseCheckpoint(notes)
  const crashedAt = crashNoticedAt(run, now)
  const startsAt = limits[startLayer]
  if (crashedAt !== undefined) return begun > 0 || startsAt === undefined || startsAt <= crashedAt
  return notes !== undefined && !isUnstarted && (begun > 0 || startsAt === undefined)
}

export const isInFinalWork = ({ nodes }: Machine, run: LoadedRun, now: number): boolean => {
  const { parts, visit } = run
  if (!nodes.get(visit.place)?.hasFinalWork || !hasPassedPointOfNoReturn(run, now)) return false
  const firstListRow = parts.find((part) => part.kind === "list" && part.n === partNumbers.list)
  return firstListRow === undefined || !readListRow(firstListRow).isStream
}
