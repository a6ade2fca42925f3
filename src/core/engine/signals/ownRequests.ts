/**
 * A run calls one signal or timer handler at a time. So a handler that awaited a request to its own run would wait for
 * itself forever. We know such a handler by its fiber. A fiber that it forks may ask, because the handler need not wait.
 */
import { Effect } from "effect"
import { type AnyFiber, isExit } from "../../base/effectInternals.ts"
import type { RunData } from "../model/RunData.ts"
import { toEffect } from "../userCode/handlerResult.ts"
import { PromiseAwaiter } from "../userCode/PromiseAwaiter.ts"
import type { Perform } from "../visit/Visit.ts"

const runsByHandlerFiber = /* @__PURE__ */ new WeakMap<AnyFiber, RunData>()

/** Wrap the handler itself, because a policy may give it another fiber. */
export const withKnownFiber =
  (handler: Perform): Perform =>
  (visit) => {
    const { runtime: run } = visit
    if (run.machine.signalsWithReply.size === 0) return handler(visit)
    const call = toEffect(handler(visit))
    if (isExit(call) || call instanceof PromiseAwaiter) return call
    return Effect.withFiber((fiber) => {
      runsByHandlerFiber.set(fiber, run)
      return Effect.onExitPrimitive(call, () => void runsByHandlerFiber.delete(fiber))
    })
  }

/** Throws if `sender` is executing a signal or timer handler of the run that the request is for. */
export const rejectOwnRequest = (sender: AnyFiber, request: string, isRecipient: (run: RunData) => boolean): void => {
  const run = runsByHandlerFiber.get(sender)
  if (run === undefined || !isRecipient(run)) return
  throw new Error(
    `A signal or timer handler in state '${run.state}' of workflow '${run.workflow}' sent the request '${request}' to its own run, which cannot reply until that handler has ended: read the store instead, or send a signal without a reply`
  )
}
