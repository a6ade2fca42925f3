/**
 * Finds and ends the delays before a run's next attempts and polls. A checkpoint holds other times too, such as timeouts,
 * grace periods and the start of a delayed state. Those never move.
 */

import type { AttemptDelay, CheckpointData } from "../journal/checkpointData.ts"
import { parseCheckpoint, startLayer } from "../journal/checkpointData.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import { olderDelays } from "../older/stored/olderRecords.ts"

/** Includes the delays that have passed, because nothing is written when an attempt starts. */
export const readDelays = (run: LoadedRun, checkpoint: CheckpointData): ReadonlyArray<AttemptDelay> => {
  const delays = checkpoint.delays ?? olderDelays(run, checkpoint)
  return run.status === "undoing" ? delays.filter(({ isOfUndo }) => isOfUndo) : [...delays, ...stateDelay(checkpoint)]
}

/** A poll has no error if its last call succeeded. */
const stateDelay = ({ attempt, limits, tries }: CheckpointData): ReadonlyArray<AttemptDelay> => {
  const until = limits[startLayer]
  // The innermost policy with progress is the one that waits. A state that starts late has none.
  const [progress] = Object.values(tries)
  if (until === undefined || progress === undefined) return []
  return [{ until, count: progress.failed || attempt, ...(progress.error !== undefined && { error: progress.error }) }]
}

/** Returns the checkpoint of a parked run with its next attempts due at `now`. */
export const endDelays = (run: LoadedRun, now: number): CheckpointData => {
  const checkpoint = parseCheckpoint(run.notes)
  const { limits } = checkpoint
  const delays = checkpoint.delays ?? olderDelays(run, checkpoint)
  return {
    ...checkpoint,
    limits: stateDelay(checkpoint).some(({ until }) => until > now) ? { ...limits, [startLayer]: now } : limits,
    ...(delays.length > 0 && {
      delays: delays.map((delay) => ({ ...delay, until: Math.min(delay.until, now) })),
      delaysEndedAt: now
    })
  }
}
