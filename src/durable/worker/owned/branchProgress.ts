/** Reads the progress of a branch from its work record. */

import { Cause } from "effect"
import {
  branchOfTimeoutRecord,
  branchRecord,
  losingBranchRecord,
  rollbackRecord
} from "../../../core/engine/names/storedNames.ts"
import type { Branch } from "../../../core/engine/split/branchSources.ts"
import type { AttemptDelay, Position } from "../../journal/checkpointData.ts"
import { addressOf, branchAddress, branchAt, isUndoEntry } from "../../records/workRecords.ts"
import { countRetries } from "./recordRules.ts"
import type { WorkRecords } from "./WorkRecords.ts"

const timeoutsOf = (records: WorkRecords, branch: string): ReadonlyArray<readonly [string, Position]> =>
  Object.entries(records.at(branchAddress(branch))).flatMap(([name, { position }]) =>
    position !== undefined && branchOfTimeoutRecord(name) !== undefined ? [[name, position] as const] : []
  )

/** Returns the name of a timeout that has ended the branch's current attempt, if there is one. */
export const firedTimeoutOf = (records: WorkRecords, { named }: Branch): string | undefined =>
  records.isEmpty ? undefined : timeoutsOf(records, named.name).find(([, { hasFired }]) => hasFired)?.[0]

/** When the first of the branch's running or expired timeouts ends, or `Infinity`. */
export const firstTimeoutOf = (records: WorkRecords, branch: string): number =>
  Math.min(...timeoutsOf(records, branch).map(([, { until }]) => until))

/** When the branch failed for good or was caught, or `Infinity`. */
export const endOf = (records: WorkRecords, branch: string): number =>
  records.get(branchRecord(branch, "ended", 0))?.position?.until ?? Infinity

/** Returns how often the branch had been retried before the run was loaded. */
export const countEarlierRetries = (records: WorkRecords, { kind, named }: Branch): number =>
  records.hasUnreplayed
    ? kind.policies.reduce(
        (sum, _, index) => sum + countRetries(records.peek(branchRecord(named.name, "retry", index + 1))?.position),
        0
      )
    : 0

/** Whether a branch will fail as it did before the restart, without executing again. */
export const hasRecordedFailure = (records: WorkRecords, { kind, named: { name } }: Branch): boolean => {
  if (!records.hasUnreplayed) return false
  if (kind.policies.length === 0 && records.peek(branchRecord(name, "work", 0)) !== undefined) return true
  return records.peek(losingBranchRecord(name))?.cause?.reasons.some(Cause.isFailReason) === true
}

/** Lists the retries that are going on, for operators. Only such a retry has an `error`. */
export const describeDelays = (records: WorkRecords): ReadonlyArray<AttemptDelay> =>
  [...records.entries].flatMap(([name, { position }]) => {
    if (position?.error === undefined) return []
    const { count = 0, error, until } = position
    const branch = branchAt(addressOf(name))
    const limit = branch === undefined ? records.get(rollbackRecord)?.position?.until : firstTimeoutOf(records, branch)
    return {
      count,
      error,
      until,
      ...(Number.isFinite(limit) && { limit }),
      ...(isUndoEntry(name) && { isOfUndo: true })
    }
  })
