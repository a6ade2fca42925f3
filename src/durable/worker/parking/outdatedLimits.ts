/**
 * Removes an earlier attempt's time limits from the stored checkpoint, with the first write of the next attempt.
 *
 * A retry with a short delay writes no checkpoint. After a crash, the limit that ended the first attempt would therefore
 * end the second one too, whose charge would be refunded and made again.
 */
import { Record } from "effect"
import { workLayer } from "../../../core/engine/model/waiting.ts"
import { branchOfTimeoutRecord, losingBranchRecord } from "../../../core/engine/storedNames.ts"
import { type CheckpointData, type Position, parseFailures } from "../../journal/checkpointData.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"

/**
 * Call this when the branch's timeout with the record `name` starts over. The timeouts that are no longer `current` go
 * too. Otherwise a forEach would write its whole checkpoint once for every item that retries.
 */
export const eraseBranchTimeout = (owned: OwnedRun, name: string, current: ReadonlyMap<string, Position>): void => {
  const { positions } = owned.visit.loaded
  if (positions?.[name] === undefined) return
  const isOutdated = (_: Position, record: string): boolean =>
    record === name || (!current.has(record) && branchOfTimeoutRecord(record) !== undefined)
  update(owned, { positions: without(positions, isOutdated) })
}

/** Call this when a retry starts the state's work again. A loser's record goes too, because it may hold a timeout. */
export const eraseLimitsOfAttempt = (owned: OwnedRun): void => {
  const { loaded, notes } = owned.visit
  const running = new Set(notes.limits.values())
  const limits = without(loaded.limits, (end, layer) => Number(layer) > workLayer && !running.has(end))
  const positions = without(loaded.positions ?? {}, (_, name) => branchOfTimeoutRecord(name) !== undefined)
  const failures = without(parseFailures(loaded), (_, name) => name.startsWith(losingBranchRecord("")))
  if (limits !== undefined) update(owned, { limits })
  if (positions !== undefined) update(owned, { positions })
  if (failures !== undefined) update(owned, { failures: JSON.stringify(failures) })
}

/** Returns `undefined` if nothing is outdated. */
const without = <A>(
  records: Readonly<Record<string, A>>,
  isOutdated: (value: A, name: string) => boolean
): Record<string, A> | undefined =>
  Record.some(records, isOutdated) ? Record.filter(records, (value, name) => !isOutdated(value, name)) : undefined

const update = ({ pending, visit }: OwnedRun, fields: Partial<CheckpointData>): void => {
  visit.loaded = { ...visit.loaded, ...fields }
  pending.needsCheckpoint = true
}
