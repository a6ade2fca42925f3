/**
 * Keeps a guard's attempts from outliving the guard. A guard may fork an attempt and return without it. That attempt
 * would go on while the run is in its next state, and its undo would then get that state's key.
 */
import { Cause, Effect, Exit, Fiber } from "effect"
import type { AnyFiber } from "../../base/effectInternals.ts"
import type { AnyEffect } from "../../graph/HandlerSpec.ts"

/** When the guard ends, interrupts the attempts that are still running, and waits for them. Later starts do nothing. */
export const confineAttempts = (attempt: AnyEffect, applyGuard: (work: AnyEffect) => AnyEffect): AnyEffect =>
  Effect.withFiber((guardFiber) => {
    const running = new Set<AnyFiber>()
    let hasEnded = false
    const tracked = Effect.withFiber((fiber) => {
      if (hasEnded) return Effect.interrupt
      running.add(fiber)
      fiber.addObserver(() => running.delete(fiber))
      return attempt
    })
    // Any other fiber may have more to do than this attempt, as a worker of a pool does, so we must not interrupt it.
    const work = Effect.withFiber((fiber) => (fiber === guardFiber && !hasEnded ? attempt : inOwnFiber(tracked)))
    return Effect.onExitPrimitive(applyGuard(work), () => {
      hasEnded = true
      return running.size === 0 ? undefined : stopAll([...running])
    })
  })

const inOwnFiber = (effect: AnyEffect): AnyEffect =>
  Effect.uninterruptibleMask((restore) =>
    Effect.flatMap(Effect.forkDetach(restore(effect), { startImmediately: true, uninterruptible: true }), (fiber) =>
      Effect.onExitPrimitive(restore(Fiber.join(fiber)), () => (fiber.pollUnsafe() ? undefined : stopAll([fiber])))
    )
  )

/** Passes on the defects of the fibers' finalizers, which nobody else would see. */
const stopAll = (fibers: ReadonlyArray<AnyFiber>): Effect.Effect<void> =>
  Effect.flatMap(Effect.andThen(Fiber.interruptAll(fibers), Fiber.awaitAll(fibers)), (exits) => {
    const defects = exits.flatMap((exit) => (Exit.isFailure(exit) ? exit.cause.reasons.filter(Cause.isDieReason) : []))
    return defects.length === 0 ? Effect.void : Effect.failCause(Cause.fromReasons(defects))
  })
