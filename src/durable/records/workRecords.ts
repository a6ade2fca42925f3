/**
 * The journal rows that say how far each unit of work of the current state has got.
 *
 * A restart executes the state from its beginning. Suppose that one branch has failed twice, and that another's catch is
 * sending a voucher. Without their records, the first would get its attempts back, and the second would book the room
 * that the voucher replaces.
 */

import type { WorkId } from "../../core/engine/names/idempotencyKeys.ts"
import { parseHandlerCatchRecord, rollbackRecord } from "../../core/engine/names/storedNames.ts"
import type { CheckpointData, Position } from "../journal/checkpointData.ts"
import { parseStored } from "../journal/encodedText.ts"
import type { LoadedRun, Part, PartKey } from "../journal/Journal.ts"

/** One fact about a unit of work, such as the progress of one of its retries. `storedNames.ts` has the entries' names. */
export interface WorkEntry<Failure = string> {
  readonly position?: Position | undefined
  /** A restart replays this failure, and does not repeat the work. */
  readonly cause?: Failure | undefined
  /** When the run acted on this entry with a catch, an undo or a cancellation, in epoch milliseconds. */
  readonly handledAt?: number | undefined
  /** Set if the run has cancelled a child because of this entry. That is permanent, so it outlives an operator's retry. */
  readonly hasGivenUpChild?: true | undefined
  /** For a failure of the state's own work, the checkpoint's fields of the same names. */
  readonly begun?: number | undefined
  readonly layers?: CheckpointData["layers"]
  /** The signal or timer handler that has failed, if it had a key of its own. The catch gets that as `run.workKey`. */
  readonly failedCall?: WorkId | undefined
}

export type WorkRecord<Entry = WorkEntry> = Readonly<Record<string, Entry>>

/** The address of the state's own work. */
export const stateAddress = ""

export const branchAddress = (branch: string): string => `.${branch}`

export const branchAt = (address: string): string | undefined =>
  address.startsWith(".") ? address.slice(1) : undefined

/** Whether an address belongs to the state's work or one of its branches, and not to a handler's call or an undo. */
export const isWorkAddress = (address: string): boolean => address === stateAddress || address.startsWith(".")

export const isUndoEntry = (name: string | undefined): boolean => name?.startsWith(rollbackRecord) === true

const branchEntryPattern = /^(?:(?:work|retry|timeout|ended) \d+|loser|late|(?:start \d+ \d+ )?guard) (.*)$/s

/** Returns the address of the record that holds the entry `name`. */
export const addressOf = (name: string): string => {
  const branch = branchEntryPattern.exec(name)?.[1]
  if (branch !== undefined) return branchAddress(branch)
  if (isUndoEntry(name)) return name
  const handler = parseHandlerCatchRecord(name)
  return handler === undefined ? stateAddress : `/${handler.call}`
}

export const isWorkRecordRow = ({ kind }: Part): boolean => kind === "work"

export const toWorkRecordRow = (key: PartKey, state: string, json: string): Part => ({
  ...key,
  state,
  kind: "work",
  name: "",
  value: json,
  undo: false
})

export const readWorkEntries = ({ parts }: Pick<LoadedRun, "parts">): ReadonlyArray<readonly [string, WorkEntry]> =>
  parts.filter(isWorkRecordRow).flatMap(({ value }) => Object.entries<WorkEntry>(parseStored(value)))
