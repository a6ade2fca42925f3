/** Decides whether a `Durable.once` function is called. `OnceCall.ts` reads the facts. */
import type { RecordedResult, StoredResult } from "../../journal/entryValues.ts"

export interface KnownResults {
  /** What the journal says about the idempotency key. `unknown` means that an earlier release may have committed. */
  readonly recorded: RecordedResult | "unknown" | undefined
  /** The result that `sluice_once` has for the key. */
  readonly row: StoredResult | undefined
  /** The version to which a row must be migrated. `undefined` for an in-memory run, or if that is already done. */
  readonly version: number | undefined
  /** Whether a deploy has renamed fields, so that even a row of that version may not fit. */
  readonly hasRenames?: boolean | undefined
}

type OnceVerdict =
  { readonly _tag: "replay" | "migrateRow"; readonly stored: StoredResult } | { readonly _tag: "askOperator" | "call" }

export const judgeOnceCall = ({ hasRenames, recorded, row, version }: KnownResults): OnceVerdict => {
  if (recorded !== "unknown" && recorded?.stored !== undefined) return { _tag: "replay", stored: recorded.stored }
  if (row !== undefined)
    return {
      _tag: version === undefined || (row.version === version && !hasRenames) ? "replay" : "migrateRow",
      stored: row
    }
  return { _tag: recorded === "unknown" ? "askOperator" : "call" }
}
