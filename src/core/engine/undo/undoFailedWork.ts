import { Cause, Effect, Exit } from "effect"

/**
 * Calls `undo` if the work failed. If the work was interrupted, the code that interrupted it does the undoing.
 *
 * A cause can contain both a failure and an interruption even though this fiber was not interrupted, as when one side
 * of a race fails and the other is cancelled. A catch or retry will handle such a cause, so we undo in that case too.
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
