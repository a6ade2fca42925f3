/**
 * A child's own timeout only blocks it, and fails its parent's call with `RunTimeout`. If the parent accepts that failure,
 * it cancels the child, which then rolls back. Otherwise the parent blocks too, and one `retry` continues both.
 *
 * A journal tells a parent only about a child's end. So the child stays due after it has blocked, and its next owner sends
 * the parent a report. A crash between the block and the report therefore loses nothing.
 */
import { Duration, Effect } from "effect"
import { RunTimeout } from "../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { parseCheckpoint } from "../journal/checkpointData.ts"
import { findByKey } from "../journal/findByKey.ts"
import type { Delivery, Journal, LoadedRun, Message } from "../journal/Journal.ts"
import { timeoutMillisOf } from "./metadata.ts"

/** Whether the run is a child that its timeout has blocked, and that may be rolled back. */
export const failsCall = ({ notes, status }: Pick<LoadedRun, "notes" | "status">): boolean =>
  status === "blocked" && parseCheckpoint(notes).failsCall === true

const timeoutPayload = JSON.stringify("timeout")

export const timeoutErrorOf = (run: LoadedRun): RunTimeout =>
  new RunTimeout({ workflow: run.workflow, duration: Duration.millis(timeoutMillisOf(run)!) })

/** The report has the kind of a child's end, so that it wakes a parent that waits for this child. */
export const reportTimeout = (
  journal: Journal,
  child: LoadedRun,
  at: number
): Effect.Effect<Delivery | undefined, JournalUnavailable> =>
  Effect.flatMap(findByKey(journal, child.caller!), (parent) => {
    if (parent === undefined) return Effect.undefined
    const { id, workflow } = parent
    return journal.send({ workflow, id }, { kind: "ended", name: child.id, payload: timeoutPayload, at })
  })

export const isTimeoutReport = ({ kind, payload }: Message): boolean => kind === "ended" && payload === timeoutPayload
