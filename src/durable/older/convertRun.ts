/**
 * Converts a run that an earlier release stored, when a worker loads it. The worker itself knows only format 8.
 *
 * Nothing is written here. The journal gets the new shapes with the run's later writes, so a run may hold old and new data
 * for a while, and each conversion recognizes its data by its shape. No idempotency key changes.
 */

import type { RunMetadata } from "../../core/engine/names/runMetadata.ts"
import { GracePeriods } from "../../core/engine/visit/GracePeriods.ts"
import type { CheckpointData } from "../journal/checkpointData.ts"
import { parseCheckpoint } from "../journal/checkpointData.ts"
import { metadataEntryName } from "../journal/storedNames.ts"
import { lateWorkName, readLateWork } from "../records/metadata.ts"
import type { ReadableRun } from "../versions/CompatibilityCheck.ts"
import type { WorkerHost } from "../worker/host/WorkerHost.ts"
import { EarlierRelease } from "./EarlierRelease.ts"
import { isWait } from "./inheritedKeys.ts"
import { convertTimers } from "./olderTimers.ts"
import { readEarlierVisits } from "./stored/earlierVisits.ts"
import { withWorkRecords } from "./stored/olderRecords.ts"

interface ConvertedRun {
  readonly read: ReadableRun
  /** `undefined` if the run has nothing but data of format 8. */
  readonly older: EarlierRelease | undefined
}

export const convertRun = (host: WorkerHost, read: ReadableRun): ConvertedRun => {
  if (read.isNew) return { read, older: undefined }
  const { cells } = read
  const { added, outdated, run } = withWorkRecords(read.run)
  const stored = parseCheckpoint(run.notes)
  const timers = convertTimers(stored, run, host)
  const checkpoint = convertKeyHolder(timers.checkpoint)
  const earlier = readEarlierVisits(run, cells, (visit) => isWait(host.code, visit))
  const hasOldKeys = run.isInOldStep === true || run.origin === undefined || earlier !== undefined
  if (run.cells[metadataEntryName]?.includes("graceEnd")) convertLateWork(cells.metadata, host.now())
  if (!hasOldKeys && !timers.areUnknown && checkpoint === stored && run === read.run) return { read, older: undefined }
  const converted = { ...run, notes: checkpoint === stored ? run.notes : JSON.stringify(checkpoint) }
  return {
    read: { ...read, run: converted },
    older: new EarlierRelease(host, converted, earlier, {
      hasUnknownTimers: timers.areUnknown,
      addedRows: added,
      outdatedRows: outdated
    })
  }
}

/** `keyHolder` says which handler has used a wait's idempotency key, and has then returned `stay`. */
const convertKeyHolder = (checkpoint: CheckpointData): CheckpointData => {
  const { alarm, firstCall, hasRefused, keyHolder } = checkpoint
  // Releases up to 0.2.0 wrote this before the deadline's handler had returned. Without `alarm`, it has not stayed yet.
  if (keyHolder === "time" && firstCall !== undefined && alarm === undefined)
    return { ...checkpoint, keyHolder: undefined, hasRefused: undefined }
  return hasRefused ? { ...checkpoint, keyHolder: keyHolder ?? "both", hasRefused: undefined } : checkpoint
}

/** 0.12.0 stored the end of a grace period in the name of the entry for a call that a shutdown had interrupted. */
const convertLateWork = (metadata: RunMetadata, now: number): void => {
  const periods = new GracePeriods(metadata)
  for (const { graceEnd, ...work } of readLateWork(metadata)) {
    if (graceEnd === undefined) continue
    metadata.delete(lateWorkName({ ...work, graceEnd }))
    metadata.set(lateWorkName(work), work.seq)
    periods.record(work.workKey, "crashed", graceEnd, now)
  }
}
