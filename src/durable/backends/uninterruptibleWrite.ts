import { Effect, Exit, Fiber } from "effect"

/**
 * Runs a write to completion even if its caller is interrupted, for example because an HTTP client disconnects. The
 * caller does not wait for it.
 *
 * A journal notifies only other processes of a write, and relies on the caller to notify this one. If the caller is
 * gone, `onOrphanedResult` receives the result and does that instead.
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
