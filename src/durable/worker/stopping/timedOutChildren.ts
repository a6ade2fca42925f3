/**
 * Deals with a child that has work due, but whose branch has timed out. While it is held, it keeps its locks and answers
 * no request, and its join may be waiting for a sibling that needs such a lock.
 *
 * So a child that nobody can need again is cancelled. Its parent waits for that undo once the join has decided, as if it
 * had sent the cancellation then. Cancelling at the timeout itself would cut off a request that is taking the child to a
 * `final` exit.
 */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { isEnded } from "../../../core/base/status.ts"
import { warnOnce } from "../../../core/engine/warnOnce.ts"
import { durableChildCallOf } from "../../encoding/childSteps.ts"
import type { Journal, LoadedRun } from "../../journal/Journal.ts"
import { isExecuting } from "../../journal/runStatus.ts"
import { sentByParent } from "../../journal/storedNames.ts"
import { readLastFinalVisit } from "../../records/entries.ts"
import { workflowOf } from "../../records/parts.ts"
import type { WorkerHost } from "../host/WorkerHost.ts"
import type { TimedOutCall } from "./Ancestors.ts"
import { describeHold } from "./stopRule.ts"

/** A join that decides this soon after a timeout causes no warning. */
const quietHoldMillis = 10_000

/** `held` is the child of the call, or one of its descendants. */
export const cancelOrWarn = Effect.fnUntraced(function* (
  host: WorkerHost,
  held: LoadedRun,
  { child: { id, workflow }, fate, parent, timedOutAt }: TimedOutCall
): Effect.fn.Return<void, JournalUnavailable> {
  const { group, journal } = host
  if (fate === "held" && host.now() - timedOutAt >= quietHoldMillis) {
    const message = `Run '${held.id}' of workflow '${held.workflow}' is stalled: ${describeHold(parent)}`
    yield* warnOnce(journal, `held by ${parent.workflow}`, message) ?? Effect.void
  }
  if (fate !== "lost" || (yield* readActivity(journal, workflow, id)) !== "still") return
  yield* journal.send({ workflow, id }, { kind: "cancel", name: sentByParent, payload: "null", at: host.now() })
  // The journal does not announce a process's own messages to it.
  yield* group.readMessages()
  group.wakeAll()
})

/** A run is `busy` if it or an open descendant has passed a `final` state, or is in the middle of a step. */
const readActivity = Effect.fnUntraced(function* (
  journal: Journal,
  workflow: string,
  id: string
): Effect.fn.Return<"busy" | "ended" | "still", JournalUnavailable> {
  const run = yield* journal.find(workflow, id, true)
  if (run === undefined || isEnded(run.status)) return "ended"
  if (readLastFinalVisit(run) > 0) return "busy"
  let awaitsChild = false
  const steps = yield* journal.toUndo(run.key, undefined, Number.MAX_SAFE_INTEGER, run.visit.seq)
  for (const call of steps.flatMap(durableChildCallOf)) {
    const activity = yield* readActivity(journal, workflowOf(call), call.name)
    if (activity === "busy") return activity
    awaitsChild ||= activity === "still"
  }
  return isExecuting(run) && !awaitsChild ? "busy" : "still"
})
