/**
 * Keeps a run from waiting forever for the reply to a request that it has sent to itself.
 *
 * A run calls one signal or timer handler at a time, so a handler that awaited such a request would wait for itself. We
 * know a handler by its fiber. A fiber that it forks may ask, because the handler need not wait for that fiber.
 *
 * Nothing tells whether an async handler awaits a Promise, so its requests count as those of a forked fiber.
 */
import { Effect } from "effect"
import { type AnyFiber, isExit } from "../../base/effectInternals.ts"
import { runOfAsyncHandler } from "../userCode/asyncHandlers.ts"
import { toEffect } from "../userCode/handlerResult.ts"
import { PromiseAwaiter } from "../userCode/PromiseAwaiter.ts"
import { CurrentRun } from "../visit/runFiber.ts"
import type { Perform, Run } from "../visit/Visit.ts"

const handlerFibers = /* @__PURE__ */ new WeakSet<AnyFiber>()

/** Wrap the handler itself, because a policy may give it another fiber. */
export const withKnownFiber =
  (handler: Perform): Perform =>
  (visit) => {
    if (visit.runtime.machine.signalsWithReply.size === 0) return handler(visit)
    const call = toEffect(handler(visit))
    if (isExit(call) || call instanceof PromiseAwaiter) return call
    return Effect.withFiber((fiber) => {
      handlerFibers.add(fiber)
      return Effect.onExitPrimitive(call, () => void handlerFibers.delete(fiber))
    })
  }

/**
 * Call this before a request is sent. Throws if `sender` is executing a signal or timer handler of the recipient.
 *
 * Returns `false` if any other code of the recipient sends a request that its state would drop. Such a request must not
 * wait for its turn, because the run may be waiting for that code, such as a finalizer or a compensation.
 */
export const checkOwnRequest = (sender: AnyFiber, request: string, isRecipient: (run: Run) => boolean): boolean => {
  const run = sender.getRef(CurrentRun) ?? runOfAsyncHandler()
  if (run === undefined || !isRecipient(run)) return true
  if (handlerFibers.has(sender))
    throw new Error(
      `A signal or timer handler in state '${run.state}' of workflow '${run.workflow}' sent the request '${request}' to its own run, which cannot reply until that handler has ended: read the store instead, or send a signal without a reply`
    )
  return !run.machine.droppedSignals.has(request) || run.signals.handledSignals.has(request)
}
