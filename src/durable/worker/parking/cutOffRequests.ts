/**
 * A signal that expects a reply is dropped when its run is parked. If its handler had ended the state, and the work was
 * being undone, the next process finishes that undo and then starts the work again, under new keys.
 */
import { Effect } from "effect"
import type { Run } from "../../../core/engine/run/Run.ts"

/** Call this when a run is parked during an undo. Returns `undefined` if no such signal is being handled. */
export const warnOfCutOffRequest = ({ id, machine, state, turns, workflow }: Run): Effect.Effect<void> | undefined => {
  const request = turns.find(
    ({ signal }) => signal && machine.signalsWithReply.has(signal.name) && machine.droppedSignals.has(signal.name)
  )?.signal
  return (
    request &&
    Effect.logWarning(
      `Run '${id}' of workflow '${workflow}' is unloaded while signal '${request.name}' is undoing the work of state '${state}'. If its sender gets \`NotWaiting\`, the work starts again under new keys, so send the signal again`
    )
  )
}
