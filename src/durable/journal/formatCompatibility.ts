/** Decides whether this release may use tables whose format is not its own. */
import { Predicate, Schema } from "effect"
import { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"

/**
 * A release may only write to the current tables if it supports at least this table format. Older releases are locked
 * out, because they would continue a run under other idempotency keys.
 */
export const oldestWriterFormat = "8"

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

/** The tables need an upgrade that this process may not perform. Unlike an outage, that does not end by itself. */
export class UpgradeNeeded extends JournalUnavailable.extend<UpgradeNeeded>("UpgradeNeeded")({
  needsUpgrade: Schema.Literal(true)
}) {}

/** Checks a property rather than the class, because the journal may come from another copy of this package. */
export const needsUpgrade = (error: unknown): boolean => Predicate.hasProperty(error, "needsUpgrade")

export const olderTablesError = (
  format: number,
  latestFormat: number,
  remedy = "Start a worker of this release, or run `sluice runs upgrade`. Both may lock out the processes of older releases, so read the changelog first"
): JournalUnavailable =>
  new UpgradeNeeded({
    reason: `Its tables have format ${format}, and this release of Sluice needs format ${latestFormat}. ${remedy}`,
    needsUpgrade: true
  })
