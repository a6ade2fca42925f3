/** Runs that are terminated in their rollback. They fail, and keep their steps for `undoAgain` or `resolve`. */
import { Cause, Effect } from "effect"
import { CompensationFailed } from "../../../core/base/Errors.ts"
import { type NotesData, readNotes } from "../../../core/engine/waits/notes.ts"
import type { LoadedRun, StatusRecord } from "../../journal/Journal.ts"
import { byCaller } from "../../journal/names.ts"
import { statusRecord } from "../execution/nextStatus.ts"
import type { Host } from "../Host.ts"

/** Returns the rollback that a stored run has begun, also if it is blocked now; `undefined` if there is none. */
export const rollbackOf = ({ notes, reason, status }: LoadedRun): NotesData["undoing"] =>
  status === "undoing" ? { reason } : readNotes(notes).undoing

/** Returns the notes with which a callee can continue with its caller, unless an operator has ended this very run. */
const notesOfEnd = ({ inbox, notes }: LoadedRun): string | undefined =>
  inbox.some(({ kind, name }) => (kind === "cancel" || kind === "terminate") && name !== byCaller)
    ? undefined
    : JSON.stringify({ ...readNotes(notes), endedWithCaller: true } satisfies NotesData)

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
