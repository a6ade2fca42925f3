/** Cuts off an Effect or an async function that has `.undo`, and tells its undo how long to wait. */
import { Clock, Duration, Effect } from "effect"
import { hasTimedOutBeforeRetry } from "../model/frame.ts"
import { GracePeriods, graceEndAfter } from "../visit/GracePeriods.ts"
import type { CompensatedCall, Run } from "../visit/Visit.ts"

/** Whether an interrupted call must stop now, to make way for the next attempt. An infinite grace period stops nothing. */
export const isAbortedForRetry = ({ frame, grace }: CompensatedCall): boolean =>
  grace !== undefined && Duration.isFinite(grace) && hasTimedOutBeforeRetry(frame)

export class Abort {
  private readonly call: CompensatedCall
  private readonly abort: () => void
  /** Set once the call has been cut off. */
  private graceEnd: number | undefined

  constructor(call: CompensatedCall, abort: () => void) {
    this.call = call
    this.abort = abort
  }

  /** Cuts the call off for a retry or a termination. Its grace period then precedes the undo. */
  get beforeGrace(): Effect.Effect<void> {
    return this.cutOff((now) => graceEndAfter(now, this.call.grace!))
  }

  get afterGrace(): Effect.Effect<void> {
    return this.cutOff((now) => now)
  }

  private cutOff(graceEndAt: (now: number) => number): Effect.Effect<void> {
    return Effect.map(Clock.currentTimeMillis, (now) => {
      this.graceEnd = graceEndAt(now)
      this.abort()
    })
  }

  /** Run this if the call has ended without a result. A call that returned one has left no request behind. */
  get recordUnanswered(): Effect.Effect<void> {
    return Effect.map(Clock.currentTimeMillis, (now) => {
      const { frame, named, run } = this.call
      if (this.graceEnd !== undefined)
        gracePeriodsOf(run).record(
          run.keys.keyAt(run.seq, run.keys.currentGeneration(named, frame)),
          "aborted",
          this.graceEnd,
          now
        )
    })
  }
}

/** A child in memory shares its parent's periods, because the parent takes over its steps. */
export const gracePeriodsOf = (run: Run): GracePeriods => {
  if (run.undoLog !== undefined) return run.undoLog.gracePeriods
  // The cast is safe because `callingRun` is the parent run.
  const parent = run.settings?.callingRun as Run | undefined
  run.extras.gracePeriods ??= parent === undefined ? new GracePeriods() : gracePeriodsOf(parent)
  return run.extras.gracePeriods
}
