/** Reads what a checkpoint says about one of its timers. */
import { type StoredTimer, type TimerIdentity, workLayer } from "../../../core/engine/model/waiting.ts"
import { waitDeadlineName } from "../../../core/engine/names/storedNames.ts"
import type { CheckpointData } from "../../journal/checkpointData.ts"

export interface TimerMatches {
  /** The stored timer for each of the state's current timers, if it has one. */
  readonly matches: ReadonlyArray<TimerIdentity | undefined>
  /** Whether a handler that has been called might be called again, under another idempotency key. */
  readonly isAmbiguous: boolean
}

export const keyOf = ({ key, name }: TimerIdentity): string => key ?? name

export const progressOf = (
  { alarm, heard, limits }: CheckpointData,
  { name }: TimerIdentity
): StoredTimer | undefined => {
  if (name !== waitDeadlineName) return heard?.times[name]
  const at = limits[workLayer]
  return alarm ?? (at === undefined ? undefined : { at, calls: 0 })
}

export const wasCalled = (checkpoint: CheckpointData, timer: TimerIdentity): boolean => {
  const { firstCall } = checkpoint
  const hasFirstCall = timer.name === waitDeadlineName && keyOf(timer) === waitDeadlineName && firstCall !== undefined
  return (
    (progressOf(checkpoint, timer)?.calls ?? 0) > 0 ||
    pendingTimerOf(checkpoint) === timer.name ||
    (hasFirstCall && firstCall.signal === undefined)
  )
}

/** Returns the name of the timer whose handler was called but has no result in the journal. */
export const pendingTimerOf = ({ calling, isExpiring }: CheckpointData): string | undefined =>
  isExpiring ? waitDeadlineName : calling

export const timersStartOf = ({ began, heard }: CheckpointData, enteredAt: number): number =>
  heard?.since ?? began ?? enteredAt
