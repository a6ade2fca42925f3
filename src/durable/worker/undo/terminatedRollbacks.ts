/** Runs that are terminated in their rollback. They fail, and keep their steps for `undoAgain` or `resolve`. */
import { Cause, Effect } from "effect"
import { CompensationFailed } from "../../../core/base/Errors.ts"
import { type CheckpointData, parseCheckpoint } from "../../../core/engine/parking/checkpointData.ts"
import type { LoadedRun, Message, StatusRecord } from "../../journal/Journal.ts"
import { sentByParent } from "../../journal/storedNames.ts"
import { statusRecord } from "../execution/nextStatus.ts"
import type { Host } from "../WorkerHost.ts"

/** Returns the rollback that a stored run has begun, also if it is blocked now; `undefined` if there is none. */
export const rollbackOf = ({ notes, reason, status }: LoadedRun): CheckpointData["undoing"] =>
  status === "undoing" ? { reason } : parseCheckpoint(notes).undoing

export type OperatorsEnd = "cancel" | "terminate" | undefined

/** Returns how an operator has ended a run after one more message. A termination overrules a cancellation. */
export const operatorsEndAfter = (end: OperatorsEnd, { kind, name }: Pick<Message, "kind" | "name">): OperatorsEnd =>
  (kind === "cancel" || kind === "terminate") && name !== sentByParent && end !== "terminate" ? kind : end

/** Returns what a terminated callee notes for its caller. Only an operator's termination of this very run lets its steps stay. */
export const notesForCaller = (end: OperatorsEnd): Partial<CheckpointData> | undefined =>
  end === "terminate" ? undefined : { endedWithCaller: true, wasCancelled: end === "cancel" || undefined }

const notesOfEnd = ({ inbox, notes }: LoadedRun): string | undefined => {
  const how = notesForCaller(inbox.reduce(operatorsEndAfter, undefined))
  return how && JSON.stringify({ ...parseCheckpoint(notes), ...how } satisfies CheckpointData)
}

/** Returns the last status of a terminated run that the present code cannot read. */
export const statusOfUnread = (host: Host, run: LoadedRun, since: number): Effect.Effect<StatusRecord> => {
  const { id: runId, key, visit, workflow } = run
  const rollback = rollbackOf(run)
  if (rollback === undefined) return Effect.succeed(statusRecord("cancelled", since, { notes: notesOfEnd(run) }))
  const { decode, encode } = host.code.codecs.cause
  const why =
    rollback.reason === undefined ? { cause: Cause.empty, exit: visit.place } : { cause: decode(rollback.reason) }
  return Effect.map(host.waitFor(host.journal.toUndo(key, undefined, Number.MAX_SAFE_INTEGER)), (steps) => {
    const untried = steps.map(({ state }) => ({ workflow, state, payload: undefined }))
    const failure = new CompensationFailed({ workflow, runId, ...why, failures: [], untried })
    return statusRecord("failed", since, { reason: encode(Cause.fail(failure)) })
  })
}
