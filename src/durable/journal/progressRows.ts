/**
 * Decides which rows show that a run is making progress, and so reset its crash count. A work record does not. Otherwise
 * an item that keeps failing would hide another item that keeps crashing the process.
 */
import type { Change, PartKey } from "./Journal.ts"

/** Work records have the row numbers in this range. A change deletes rows by number, so their kind could not tell. */
export const workRecordNumbers = { first: -1_000_000_000, last: -500_000_000 } as const

const showsProgress = ({ n }: PartKey): boolean => n < workRecordNumbers.first || n > workRecordNumbers.last

export const hasProgressRows = ({ parts, settled }: Pick<Change, "parts" | "settled">): boolean =>
  parts?.some(showsProgress) === true || settled?.some(showsProgress) === true
