/** Failures that a durable run has noted before it parked. After the restart, the same work fails again without being executed. */
import { type Cause, Effect } from "effect"
import type { AnyEffect } from "../../graph/HandlerSpec.ts"
import type { RunJournal, Visit } from "../model.ts"
import { ofBranch, ofState } from "../storedNames.ts"
import type { Frame } from "../undo/frame.ts"
import { afterFailure } from "../undo/undoFailedWork.ts"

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
  return Effect.onExitPrimitive(before === undefined ? work() : Effect.failCause(before), (exit) =>
    afterFailure(exit, (cause) => {
      if (named !== undefined) run.timing.failed(named)
      const undone = undo(cause)
      return undone === undefined || before !== undefined ? undone : noting(journal, name, cause, undone)
    })
  )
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
