/** Decides whether this release may write to tables that a newer release has upgraded. */
import { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"

/**
 * A release may only write to the current tables if it supports at least this table format. Older releases are locked
 * out, because they would miss items appended to lists.
 */
export const oldestWriterFormat = "7"

/**
 * Returns an error if the tables are too new for this release to write to. `oldestAllowed` is the `oldestWriterFormat`
 * that the newer release stored.
 */
export const checkWritableFormat = (
  format: number,
  newestSupported: number,
  oldestAllowed: unknown
): JournalUnavailable | undefined =>
  format <= newestSupported || (oldestAllowed !== undefined && Number(oldestAllowed) <= newestSupported)
    ? undefined
    : newerTablesError(format, newestSupported)

export const newerTablesError = (format: number, newestSupported: number): JournalUnavailable =>
  new JournalUnavailable({
    reason: `The journal has table format ${format}, and this release of Sluice supports up to ${newestSupported}: upgrade Sluice`
  })
