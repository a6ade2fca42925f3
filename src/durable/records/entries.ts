/** Interprets the records that say how a run left a state, what it is still waiting for, and where a rollback stops. */
import { tryOr } from "../../core/base/tryOr.ts"
import { isEncoded } from "../journal/encodedText.ts"
import type { DepartureKind } from "../journal/entryValues.ts"
import type { Change, LoadedRun } from "../journal/Journal.ts"
import { type Entries, runEntries } from "../journal/runEntries.ts"

/**
 * Records that something other than the state's main handler ended visit `seq` (one execution of a state). If an
 * operator moved the run back to redo earlier steps, `to` is the visit number of the first such step.
 */
export const writeDeparture = (run: number, seq: number, how: DepartureKind, to?: number): Entries =>
  to === undefined ? runEntries.departure.write(run, seq, how) : runEntries.departure.write(run, seq, how, to)

/**
 * Reads what `writeDeparture` recorded for visit `seq`. `cells` must be the store as of the start of the next visit.
 */
export const readDeparture = (
  key: number,
  seq: number,
  cells: Entries
): { readonly how?: DepartureKind | undefined; readonly to?: number | undefined } => {
  const [recordedSeq, how, to] = runEntries.departure.read({ cells, key })
  return recordedSeq === seq ? { how, to } : {}
}

/**
 * Returns a change that marks the run as waiting for an interrupted user function's Promise. Passing no `description`
 * removes the mark.
 */
export const writeOverdue = (run: number, seq: number, description: string | undefined): Pick<Change, "cells"> => ({
  cells:
    description === undefined
      ? { [runEntries.overdueFunction.name]: null }
      : runEntries.overdueFunction.write(run, seq, description)
})

/**
 * Describes the interrupted user function that the run is still waiting for. A retry may copy this record from an
 * earlier state, so we check its `seq`.
 */
export const readOverdue = (run: LoadedRun): string | undefined => {
  const [seq, description] = isEncoded(run.cells[runEntries.overdueFunction.name] ?? "")
    ? []
    : runEntries.overdueFunction.read(run)
  return seq === run.visit.seq ? description : undefined
}

/**
 * Returns the number of the run's last visit to a `final` state or exit, which is where a rollback stops. Returns 0 if
 * that number is missing or unreadable, so that all visits are searched.
 */
export const readLastFinalVisit = (run: LoadedRun): number =>
  runEntries.finalVisit.name in run.cells ? tryOr(() => runEntries.finalVisit.read(run)[0] ?? 0, 0) : 0

/** Returns `undefined` if the run is no fork, if an earlier release forked it, or if this process lacks the codec. */
export const readForkOrigin = ({ cells }: LoadedRun): ReturnType<typeof runEntries.forkedFrom.read> => {
  const origin = tryOr(() => runEntries.forkedFrom.read(cells), undefined)
  return origin?.startedAt === undefined ? undefined : origin
}

/** Whether an operator or a migration moved the run out of step `seq`. */
export const wasMovedFrom = ({ cells, key }: LoadedRun, seq: number): boolean =>
  readDeparture(key, seq, cells).how === "moved"
