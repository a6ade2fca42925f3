/**
 * The file watcher calls the journal's listeners outside any fiber, where an exception would end the process. They can
 * contain user code, because a wrapper around the journal may pass its own listeners to `own`.
 */
import { Cause, Clock, Effect, Fiber, type Scope } from "effect"
import { BackgroundTask } from "../../../core/base/BackgroundTask.ts"

/** Wraps `listener`. If it throws, the cause is logged, and it is called again until it returns or the scope closes. */
export const surviveDefects = Effect.fnUntraced(function* (
  purpose: string,
  listener: () => void
): Effect.fn.Return<() => void, never, Scope.Scope> {
  const task = new BackgroundTask(purpose)
  const fork = Effect.runForkWith(yield* Effect.context<never>())
  const scope = yield* Effect.scope
  let retrying: Fiber.Fiber<void> | undefined
  return () => {
    try {
      listener()
    } catch (defect) {
      if (retrying !== undefined && retrying.pollUnsafe() === undefined) return
      const retries = task.restart(Effect.sync(listener), Cause.die(defect))
      retrying = Fiber.runIn(fork(Effect.provideService(retries, Clock.Clock, Clock.Clock.defaultValue())), scope)
    }
  }
})
