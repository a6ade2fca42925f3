/**
 * Logs the error of durable work that keeps failing under a retry. The journal does not store the message, so a
 * `TypeError` in a handler would otherwise look like an ordinary wait. A retry with `times` can seem endless too: twenty
 * doubling delays from one minute add up to more than two days.
 */
import { Cause, Duration, Effect, Schedule } from "effect"
import { getErrorKind } from "../../base/errorKind.ts"
import type { RetryOptions } from "../../graph/HandlerSpec.ts"
import { scheduleWithConditions } from "../../graph/retryConditions.ts"
import { logWarning } from "../logging/logWarning.ts"
import { type AnySchedule, IsCatchingUp, type VisitCheckpoint } from "../model/waiting.ts"
import { findRepeatingAncestor } from "../visit/repeatingAncestor.ts"
import type { Run } from "../visit/Visit.ts"

/** Fewer failures are what a retry is for, and are not worth a warning. */
const failuresBeforeWarning = 4

/** A retry whose last attempt is closer than this is about to succeed or to report its error anyway. */
const minRemainingMillis = 60_000

/**
 * `work` is the start of the message, such as "A compensation". `undoneState` is the state that a compensation belongs
 * to, so that an earlier warning about other work does not suppress its own.
 */
export const withEndlessRetryWarning = (
  run: Run,
  work: string,
  options: RetryOptions,
  undoneState?: string
): RetryOptions => {
  const { journal } = findRepeatingAncestor(run)
  if (journal === undefined) return options
  return {
    schedule: Schedule.tap(scheduleWithConditions(options), ({ attempt, duration, elapsed, input }) => {
      // A schedule cannot be looked into, so assume that its delays double.
      const remainingMillis =
        Math.max(1, Duration.toMillis(duration)) * (2 ** ((options.times ?? Infinity) - attempt + 1) - 1)
      const isAboutToGiveUp =
        remainingMillis < minRemainingMillis && (attempt === options.times || elapsed < minRemainingMillis)
      if (attempt !== failuresBeforeWarning || isAboutToGiveUp) return Effect.void
      return warn(run, journal.visit.notes, work, input, undoneState)
    })
  }
}

/** The same warning for a poll that tolerates `tolerated` failures in a row. `streak` returns the current ones. */
export const withFailingPollWarning = (
  run: Run,
  schedule: AnySchedule,
  tolerated: number,
  streak: () => { readonly count: number; readonly error: unknown }
): AnySchedule => {
  const { journal } = findRepeatingAncestor(run)
  if (journal === undefined || tolerated < failuresBeforeWarning) return schedule
  return Schedule.tap(schedule, ({ duration }) => {
    const [{ count, error }, { notes }] = [streak(), journal.visit]
    // A poll may stay in its step for months, so its next outage gets a warning too.
    if (count === 0 && run.journal !== undefined) notes.warnings = undefined
    const remainingMillis = Math.max(1, Duration.toMillis(duration)) * (tolerated - count + 1)
    if (count !== failuresBeforeWarning || remainingMillis < minRemainingMillis) return Effect.void
    return warn(run, notes, `The poll in state '${run.state}'`, error)
  })
}

/** Warns once per step and kind of error, because an outage fails every item of a forEach in the same way. */
const warn = (
  run: Run,
  notes: VisitCheckpoint,
  work: string,
  error: unknown,
  undoneState?: string
): Effect.Effect<void> =>
  IsCatchingUp.use((isCatchingUp) => {
    const subject = JSON.stringify([getErrorKind(error), undoneState])
    if (isCatchingUp || notes.warnings?.includes(subject)) return Effect.void
    notes.warnings = [...(notes.warnings ?? []), subject]
    return logWarning(
      "still-retrying",
      run,
      `${work} of run '${run.id}' of workflow '${run.workflow}' has failed ${failuresBeforeWarning} times, and is still being retried`,
      Cause.fail(error)
    )
  })
