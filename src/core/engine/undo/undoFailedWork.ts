import { Cause, Effect, Exit } from "effect"

/**
 * Calls `undo` if `exit` is a failure. If this fiber was interrupted, the interrupting code does the undoing instead.
 *
 * An interruption in the cause does not prove that this fiber was interrupted. For example, one side of a race can fail
 * and cancel the other side. A catch or retry will handle that failure, so we still undo.
 */
export const undoFailedWork = (
  exit: Exit.Exit<unknown, unknown>,
  undo: (cause: Cause.Cause<unknown>) => Effect.Effect<void> | undefined
): Effect.Effect<void> | undefined => {
  if (Exit.isSuccess(exit)) return undefined
  const { cause } = exit
  if (!Cause.hasInterrupts(cause)) return undo(cause)
  if (!Cause.hasFails(cause)) return undefined
  return Effect.flatMap(
    Effect.exit(Effect.interruptible(Effect.void)),
    (interruptCheck) => (Exit.isSuccess(interruptCheck) ? undo(cause) : undefined) ?? Effect.void
  )
}
