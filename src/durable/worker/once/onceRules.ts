/** Decides whether a `Durable.once` function is called, and what becomes of its row. `OnceCall.ts` reads the facts. */
import type { RecordedResult, StoreChanges, StoredResult } from "../../journal/entryValues.ts"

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
  | { readonly _tag: "replayRecord"; readonly stored: StoredResult; readonly before: StoreChanges | undefined }
  | { readonly _tag: "replayRow" | "migrateRow"; readonly stored: StoredResult }
  | { readonly _tag: "askOperator" | "call" }

export const judgeOnceCall = ({ hasRenames, recorded, row, version }: KnownResults): OnceVerdict => {
  if (recorded !== "unknown" && recorded?.stored !== undefined)
    return { _tag: "replayRecord", stored: recorded.stored, before: recorded.before }
  if (row !== undefined)
    return {
      _tag: version === undefined || (row.version === version && !hasRenames) ? "replayRow" : "migrateRow",
      stored: row
    }
  return { _tag: recorded === "unknown" ? "askOperator" : "call" }
}

export interface CommittedRow {
  /** `child` is an in-memory child that its parent may call again. */
  readonly owner: "durable" | "inMemory" | "child"
  /** False for the first signal handler of a wait, which uses the state's key. */
  readonly hasSignalKey: boolean
  readonly isSignalHandler: boolean
  /** Whether the row holds the only copy of a result that a retry may need. */
  readonly isOnlyRecord: boolean
}

/** Says whether a later step may overwrite the row, and whether the row must be deleted in case none does. */
export const judgeCommittedRow = ({
  hasSignalKey,
  isOnlyRecord,
  isSignalHandler,
  owner
}: CommittedRow): { readonly isReplaceable: boolean; readonly needsDeletion: boolean } => ({
  isReplaceable: !hasSignalKey && (isSignalHandler || !isOnlyRecord),
  needsDeletion: owner === "child" || (owner === "durable" && !hasSignalKey)
})
