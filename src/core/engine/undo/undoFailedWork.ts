import { Cause, Effect, Exit } from "effect"

/**
 * Undoes work that has failed. Interrupted work is left to the code that has interrupted it. A cause may have both reasons although nothing
 * has interrupted the work, as that of a race has if one side fails and the other one was cancelled. A catch or a retry handles that cause.
 */
export const afterFailure = (
  exit: Exit.Exit<unknown, unknown>,
  undo: (cause: Cause.Cause<unknown>) => Effect.Effect<void> | undefined
): Effect.Effect<void> | undefined => {
  if (Exit.isSuccess(exit)) return undefined
  const { cause } = exit
  if (!Cause.hasInterrupts(cause)) return undo(cause)
  if (!Cause.hasFails(cause)) return undefined
  return Effect.flatMap(
    Effect.exit(Effect.interruptible(Effect.void)),
    (pending) => (Exit.isSuccess(pending) ? undo(cause) : undefined) ?? Effect.void
  )
}
