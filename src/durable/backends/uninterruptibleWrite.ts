import { Effect, Exit, Fiber } from "effect"

/**
 * Executes a write to its end, while its caller can be interrupted at once. A journal notifies only other processes, and leaves its own to
 * the caller. So `unheard` gets the result if the caller has left, as when the client of an HTTP request disconnects.
 */
export const outlasting = <A, E>(write: Effect.Effect<A, E>, unheard: (result: A) => void): Effect.Effect<A, E> =>
  Effect.uninterruptibleMask((restore) =>
    Effect.flatMap(Effect.forkDetach(write, { startImmediately: true }), (fiber) =>
      Effect.onInterrupt(restore(Fiber.join(fiber)), () =>
        Effect.sync(() => fiber.addObserver((exit) => Exit.isSuccess(exit) && unheard(exit.value)))
      )
    )
  )
