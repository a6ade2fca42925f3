/** If a catch or a deadline takes over from a failed `.on` handler, the run consumes a signal that nothing has handled. */
import { Effect } from "effect"
import { logLeftOver } from "../signals/leftOver.ts"
import { type EffectfulWork, hasSucceeded, tapEffect } from "../userCode/handlerResult.ts"
import type { Perform, Visit } from "../visit/Visit.ts"

/**
 * Wraps the handler of a signal without a reply in its policies, and marks the signal as left over if the result is not the
 * handler's own. After a restart, a catch gets the stored failure without another call, so we watch for success.
 */
export const withCaughtSignalCheck = (
  handler: Perform,
  addPolicies: (handler: Perform) => EffectfulWork
): EffectfulWork => {
  const turnOf = ({ runtime: run }: Visit) => run.turns.find(({ isCalling }) => isCalling)!
  const perform = addPolicies((visit) => {
    const turn = turnOf(visit)
    return tapEffect(handler(visit), () => {
      turn.isLeftOver = false
    })
  })
  return (visit) => {
    const turn = turnOf(visit)
    turn.isLeftOver = true
    const result = perform(visit)
    if (hasSucceeded(result) && !turn.isLeftOver) return result
    return Effect.tap(result, () =>
      turn.isLeftOver ? logLeftOver(visit.runtime, "failed", [turn.signal!.name]) : Effect.void
    )
  }
}
