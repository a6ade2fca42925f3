import { Effect, Exit, Fiber } from "effect"

/**
 * Runs a write to completion even if its caller is interrupted, for example because an HTTP client disconnects. An
 * interrupted caller does not wait for the write.
 *
 * Normally the caller tells this process's workers about the write, because a journal only notifies other processes. If
 * the caller was interrupted, `onOrphanedResult` receives the result and must tell the workers instead.
 */
export const uninterruptibleWrite = <A, E>(
  write: Effect.Effect<A, E>,
  onOrphanedResult: (result: A) => void
): Effect.Effect<A, E> =>
  Effect.uninterruptibleMask((restore) =>
    Effect.flatMap(Effect.forkDetach(write, { startImmediately: true }), (fiber) =>
      Effect.onInterrupt(restore(Fiber.join(fiber)), () =>
        Effect.sync(() => fiber.addObserver((exit) => Exit.isSuccess(exit) && onOrphanedResult(exit.value)))
      )
    )
  )
