/**
 * Moments at which steps are undone. If their result is discarded, they are undone at once. If the run fails, or ends at an exit that rolls
 * back, all steps are undone.
 */
import { Cause, type Duration, Effect, Exit } from "effect"
import type { CompletedStep, Machine, UndoLog } from "../model.ts"
import type { Frame } from "./frame.ts"
import type { Rollback } from "./rollback.ts"

/** Run with completed steps, as far as the decision to undo them needs it. */
interface Unwound {
  readonly machine: Machine
  readonly state: string
  readonly undoLog: UndoLog | undefined
  readonly compensationTimeout: Duration.Duration | undefined
}

/** Undoes the completed steps of a frame whose result is discarded. No policy retries or catches a failed compensation. */
export const discard = (
  run: Unwound,
  rollback: Rollback,
  frame: Frame,
  cause: Cause.Cause<unknown>,
  kept: Frame | undefined
): Effect.Effect<void> =>
  Effect.suspend(() => {
    const written = run.undoLog?.writeRepeated()
    if (written !== undefined) return Effect.andThen(written, discard(run, rollback, frame, cause, kept))
    rollback.include(cause)
    // A failed compensation ends the run. The end of the run undoes the rest.
    const undone =
      rollback.failure === undefined && rollback.holds(frame, kept)
        ? unlessUnwanted(run, cause, () =>
            rollback.unwind(() => rollback.takeWithin(frame, kept), cause, run.compensationTimeout)
          )
        : Effect.void
    return Effect.flatMap(undone, () => endIfFailed(rollback))
  })

/** Undoes steps of the present visit that an earlier process has left. */
export const undoLeft = (
  run: Unwound,
  rollback: Rollback,
  steps: ReadonlyArray<CompletedStep>,
  cause: Cause.Cause<unknown>
): Effect.Effect<void> =>
  Effect.flatMap(rollback.undoLeft(steps, cause, run.compensationTimeout), () => endIfFailed(rollback))

/** Undoes all steps, because the run has failed. */
export const undoFailed = (run: Unwound, rollback: Rollback, cause: Cause.Cause<unknown>): Effect.Effect<void> =>
  rollback.size === 0
    ? Effect.void
    : unlessUnwanted(run, cause, () => rollback.unwind(() => rollback.takeAll(), cause, run.compensationTimeout))

/** Undoes all steps, because the run ends at an exit that rolls back. */
export const undoAtExit = (run: Unwound, rollback: Rollback): Effect.Effect<void> =>
  Effect.flatMap(
    rollback.unwind(() => rollback.takeAll(), Cause.empty, run.compensationTimeout, run.state),
    () => endIfFailed(rollback)
  )

/** Ends a run if one of its compensations has failed. */
export const endIfFailed = ({ failure }: Rollback): Effect.Effect<void> =>
  failure === undefined ? Effect.void : Effect.die(failure)

const unlessUnwanted = (
  { machine }: Unwound,
  cause: Cause.Cause<unknown>,
  unwind: () => Effect.Effect<void>
): Effect.Effect<void> =>
  Effect.flatMap(Effect.exit(Effect.sync(() => machine.shouldRollBack(cause))), (wanted) => {
    if (Exit.isSuccess(wanted) && !wanted.value) return Effect.void
    // If `shouldRollBack` throws, it has not allowed the steps to stay. They are undone.
    return Effect.ensuring(Exit.asVoid(wanted), unwind())
  })
