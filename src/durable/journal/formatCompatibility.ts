/**
 * Rules for tables of another release: what each database stores about its format, and when a process may use the tables.
 */
import { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"

/** Oldest format whose release may write tables of the present one. A release with an older format has to wait: it would miss the appends of lists. */
export const oldestWriter = "7"

/**
 * Returns the error for tables of a newer release that this release may not write; `undefined` if it may. `oldest` is the text of their
 * note.
 */
export const refusalOf = (format: number, newest: number, oldest: unknown): JournalUnavailable | undefined =>
  format <= newest || (oldest !== undefined && Number(oldest) <= newest) ? undefined : newerTables(format, newest)

/** Returns the error for tables of a format that this release may not write. */
export const newerTables = (format: number, newest: number): JournalUnavailable =>
  new JournalUnavailable({
    reason: `The journal has table format ${format}, and this release of Sluice supports up to ${newest}: upgrade Sluice`
  })
