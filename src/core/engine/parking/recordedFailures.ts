/**
 * Remembers a failure while the failed work is being undone, in case the run is unloaded from memory during the undo.
 * When the run resumes, the work fails again with the recorded cause instead of being executed a second time.
 */
import { type Cause, Effect } from "effect"
import type { AnyEffect } from "../../graph/HandlerSpec.ts"
import type { RunJournal, Visit } from "../model.ts"
import { branchRecord, stateWorkRecord } from "../storedNames.ts"
import type { Frame } from "../undo/frame.ts"
import { undoFailedWork } from "../undo/undoFailedWork.ts"

/**
 * Runs `work`, and runs `undo` if it fails. If the run is resuming in the middle of that undo, we replay the recorded
 * failure instead of running the work again.
 */
export const runOrReplayFailure = (
  { runtime: run, named, frame }: Visit,
  work: () => AnyEffect,
  undo: (cause: Cause.Cause<unknown>) => Effect.Effect<void> | undefined
): AnyEffect => {
  // This is only called for durable runs, which always have a journal.
  const journal = run.journal!
  const name = named === undefined ? stateWorkRecord(frameDepth(frame)) : branchRecord(named.name, "work", 0)
  const recordedCause = takeRecordedFailure(journal, name)
  if (recordedCause !== undefined && named === undefined) run.attempt = Math.max(run.attempt, journal.visit.notes.begun)
  return Effect.onExitPrimitive(recordedCause === undefined ? work() : Effect.failCause(recordedCause), (exit) =>
    undoFailedWork(exit, (cause) => {
      if (named !== undefined) run.timing.recordBranchFailure(named)
      const pendingUndo = undo(cause)
      return pendingUndo === undefined || recordedCause !== undefined
        ? pendingUndo
        : withRecordedFailure(journal, name, cause, pendingUndo)
    })
  )
}

/** Runs an undo or a catch, and keeps `cause` in the checkpoint under `name` until it ends. */
export const withRecordedFailure = <A, E, R>(
  journal: RunJournal | undefined,
  name: string,
  cause: Cause.Cause<unknown>,
  handling: Effect.Effect<A, E, R>
): Effect.Effect<A, E, R> =>
  journal === undefined
    ? handling
    : Effect.suspend(() => {
        const { all } = journal.waits.notes.failures
        all.set(name, cause)
        return Effect.onExitPrimitive(handling, () => void all.delete(name))
      })

/** Returns the cause that was recorded under `name` before the run was unloaded. Later calls return `undefined`. */
export const takeRecordedFailure = (journal: RunJournal | undefined, name: string): Cause.Cause<unknown> | undefined =>
  journal?.visit.loaded.failures === undefined ? undefined : journal.waits.notes.failures.take(name)

export const frameDepth = (frame: Frame | undefined): number => (frame === undefined ? 0 : 1 + frameDepth(frame.outer))
