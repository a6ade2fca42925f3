/** Retries and timeouts of the branches and compensations of a durable run. After the run has rested, they continue where they were. */
import { Cause, DateTime, Duration, Effect, Exit } from "effect"
import type { AnyEffect } from "../../graph/Spec.ts"
import type { RunJournal, Visit } from "../model.ts"
import { ofBranch, ofState } from "../storedNames.ts"
import { lastInstant, sleepUntil } from "../time.ts"
import type { Frame } from "../undo/frame.ts"
import type { Retrying } from "../undo/UndoLog.ts"
import { work } from "./checkpoint.ts"
import { continued, withConditions } from "./schedules.ts"
import type { WaitingWork } from "./WaitSet.ts"

/** Returns the retry with a name in the notes. `again` is called before each wait. */
export const resumedRetry =
  ({ visit, waits }: RunJournal, name: string, resting: WaitingWork, again?: () => void): Retrying =>
  (attempts, options) =>
    Effect.clockWith((clock) => {
      const { positions } = waits.notes
      const { count = 0, since = Number.NaN, until } = positions.take(name) ?? {}
      const wait = (until: number) =>
        waits.waitSet.during({ ...resting, until }, sleepUntil(DateTime.makeUnsafe(until)))
      const schedule = continued(
        withConditions(options),
        () => ({ count, since }),
        (steps, end, millis) => {
          const until = Math.min(end, lastInstant)
          positions.all.set(name, { ...steps, until })
          again?.()
          return waits.isLong(until, millis) ? wait(until) : undefined
        }
      )
      const retried = Effect.retry(attempts, schedule)
      if (until === undefined) return retried
      // The deadline of the join comes first, even if both have passed.
      const isLate = !resting.comesFirst && until > (visit.notes.limits.get(work) ?? until)
      if (isLate) return waits.waitSet.during(resting, Effect.never)
      return until > clock.currentTimeMillisUnsafe() ? Effect.andThen(wait(until), retried) : retried
    })

/**
 * Executes work whose failure is followed by an undo. If the run has rested during that undo, the work is not executed again: it fails as
 * before.
 */
export const resumedFailure = (
  { runtime: run, named, frame }: Visit,
  work: () => AnyEffect,
  undo: (cause: Cause.Cause<unknown>) => Effect.Effect<void> | undefined
): AnyEffect => {
  // Only a durable run gets here.
  const journal = run.journal!
  const name = named === undefined ? ofState(depthOf(frame)) : ofBranch(named.name, "work", 0)
  const before = failedBefore(journal, name)
  if (before !== undefined && named === undefined) run.attempt = Math.max(run.attempt, journal.visit.notes.begun)
  return Effect.onExitPrimitive(before === undefined ? work() : Effect.failCause(before), (exit) => {
    if (Exit.isSuccess(exit) || Cause.hasInterrupts(exit.cause)) return undefined
    const undone = undo(exit.cause)
    return undone === undefined || before !== undefined ? undone : noting(journal, name, exit.cause, undone)
  })
}

/** Executes an undo. If the run rests meanwhile, its notes have the cause under a name. */
export const noting = (
  journal: RunJournal | undefined,
  name: string,
  cause: Cause.Cause<unknown>,
  undo: Effect.Effect<void>
): Effect.Effect<void> =>
  journal === undefined
    ? undo
    : Effect.suspend(() => {
        const { all } = journal.waits.notes.failures
        all.set(name, cause)
        return Effect.onExitPrimitive(undo, () => void all.delete(name))
      })

/** Returns the cause that a run had noted under a name when it rested. Only the first call does. */
export const failedBefore = (journal: RunJournal | undefined, name: string): Cause.Cause<unknown> | undefined =>
  journal?.visit.loaded.failures === undefined ? undefined : journal.waits.notes.failures.take(name)

export const depthOf = (frame: Frame | undefined): number => (frame === undefined ? 0 : 1 + depthOf(frame.outer))

/** Executes work within the rest of the time limit with a name in the notes. `left` is zero if the limit has passed. */
export const resumedLimit = <A, E, R>(
  { waits: { notes } }: RunJournal,
  name: string,
  duration: Duration.Duration,
  work: (left: Duration.Duration) => Effect.Effect<A, E, R>
): Effect.Effect<A, E, R> =>
  Effect.clockWith((clock) => {
    const now = clock.currentTimeMillisUnsafe()
    const { limits, positions } = notes
    const limit = positions.take(name) ?? { until: Math.min(now + Duration.toMillis(duration), lastInstant) }
    positions.all.set(name, limit)
    limits.add(limit)
    return Effect.onExitPrimitive(work(Duration.millis(Math.max(0, limit.until - now))), () => {
      limits.delete(limit)
      // Work that has timed out does so again after a restart. Other work gets a new limit if it is repeated.
      if (clock.currentTimeMillisUnsafe() < limit.until) positions.all.delete(name)
      return undefined
    })
  })
