/**
 * What the journal knows about `Durable.once` in a visit. A visit is recorded if each transaction that was committed in it has its
 * result in the entry `onceCell`, or keeps its row. Earlier releases have not ensured that, so their visits lack the mark.
 */
import { readNotes } from "../../core/engine/waits/notes.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import { onceCell, recordedTimes, recordedVisit } from "../journal/names.ts"
import type { Changes, StoredResult } from "./onceResult.ts"

export interface NotedResult {
  /** Absent if the function has written nothing: it has failed, or an operator has said so. */
  readonly stored?: StoredResult
  /** Values that the changed keys of the store had before the function. */
  readonly before?: Changes | undefined
  /** Whether the function is the work of its state, and not one for a time. */
  readonly isWork?: boolean
}

/** The part of the entry `onceCell` that a retry needs. */
export interface ResultsOfVisit {
  readonly seq?: number
  /** Results by idempotency key. */
  readonly results?: Readonly<Record<string, NotedResult>> | undefined
}

export interface OnceRecord extends Pick<ResultsOfVisit, "results"> {
  /** Present if a function without a result and without a row may have written its SQL. */
  readonly hasGaps?: true | undefined
}

type Entries = Readonly<Record<string, string>>
type Metadata = Readonly<Record<string, number>>

/** Whether the present visit of a run is recorded so far. The row of its work is never deleted before its transition. */
export const isRecordedSoFar = ({ notes, visit }: Pick<LoadedRun, "notes" | "visit">, metadata: Metadata): boolean => {
  const { alarm, heard } = readNotes(notes)
  const times = [...Object.values(heard?.times ?? {}), ...(alarm ? [alarm] : [])]
  return metadata[recordedTimes] === visit.seq || times.every(({ calls }) => calls === 0)
}

const resultsIn = (cells: Entries, seq: number): ResultsOfVisit["results"] => {
  const entry: ResultsOfVisit = JSON.parse(cells[onceCell] ?? "{}")
  return entry.seq === seq ? entry.results : undefined
}

/** Returns the record of the visit `seq` of a run, from the entries and the metadata at the end of that visit. */
export const recordOf = (run: LoadedRun, seq: number, cells: Entries, metadata: Metadata): OnceRecord => {
  const isRecorded = seq === run.visit.seq ? isRecordedSoFar(run, metadata) : metadata[recordedVisit] === seq
  return { results: resultsIn(cells, seq), hasGaps: isRecorded ? undefined : true }
}

/** Returns one record for a visit and for the visit that has repeated it. */
export const joinRecords = (earlier: OnceRecord, later: OnceRecord): OnceRecord => ({
  results: (earlier.results ?? later.results) && { ...earlier.results, ...later.results },
  hasGaps: earlier.hasGaps ?? later.hasGaps
})

/** Returns the entry which says that the function with a key has written nothing so far. */
export const asUnwritten = ({ cells, visit: { seq } }: LoadedRun, key: string): Entries => ({
  [onceCell]: JSON.stringify({
    ...JSON.parse(cells[onceCell] ?? "{}"),
    seq,
    results: { ...resultsIn(cells, seq), [key]: {} }
  })
})
