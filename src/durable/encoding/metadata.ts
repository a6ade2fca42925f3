/** The metadata of a run that no process executes, as its entry has them. */
import type { LoadedRun } from "../journal/Journal.ts"
import { metadataCell, recordedVisit } from "../journal/names.ts"
import { isRecordedSoFar } from "./onceRecords.ts"

export type Entries = Readonly<Record<string, string>>

export const metadataIn = (cells: Entries): Readonly<Record<string, number>> => JSON.parse(cells[metadataCell] ?? "{}")

/** Returns the metadata entry that says that the visit is recorded from which a run is moved, if it is. */
export const markOfLeft = (run: LoadedRun): Readonly<Record<string, number>> =>
  isRecordedSoFar(run, metadataIn(run.cells)) ? { [recordedVisit]: run.visit.seq } : {}
