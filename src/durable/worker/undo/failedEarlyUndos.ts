/**
 * Gives a timed-out child's rollback its regular turn, if it has failed before then (see `TimedOutChildren.ts`).
 * Otherwise an outage that ended an hour ago would block the parent.
 *
 * The journal does not say why an undo's retries ended, and a stored error has lost the class that a condition may test.
 * So a rollback is repeated only if this process has the child's code, and that code retries every error.
 */
import { Cause, Effect } from "effect"
import { CompensationFailed } from "../../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { CompletedStep } from "../../../core/engine/model/work.ts"
import { branchSpecs } from "../../../core/graph/branchSpecs.ts"
import type { Compensation, HandlerSpec } from "../../../core/graph/HandlerSpec.ts"
import { isDurableChildCall } from "../../encoding/childSteps.ts"
import { parseCheckpoint } from "../../journal/checkpointData.ts"
import type { LoadedRun } from "../../journal/Journal.ts"
import { workflowOf } from "../../records/parts.ts"
import type { WorkerHost } from "../host/WorkerHost.ts"
import { isCompensationFailed } from "../owned/nextStatus.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"
import { rollbackEndedMessage } from "../owned/StopController.ts"
import { calledRunOf, sendOrder } from "./PausedChildren.ts"

/** Call this only when the parent first gives the child up, or a hopeless refund would start again at every reload. */
export const repeatIfFailedEarly = Effect.fnUntraced(function* (
  { host, stop }: OwnedRun,
  call: CompletedStep
): Effect.fn.Return<void> {
  const child = yield* host.waitFor(host.journal.find(call.undo.callee!, calledRunOf(call).id, true))
  if (child?.status !== "failed" || !parseCheckpoint(child.notes).wasCancelled) return
  if ((yield* host.waitFor(mayUndoAgain(host, child))) && stop.reason !== "terminated")
    yield* sendOrder(call, "undoAgain")
})

/** Whether every step that a failed run and its descendants have yet to undo may be tried again. */
const mayUndoAgain = Effect.fnUntraced(function* (
  host: WorkerHost,
  { key, reason, version, workflow }: LoadedRun
): Effect.fn.Return<boolean, JournalUnavailable> {
  const code = [...host.group.all].find(
    ({ code: { graph } }) => graph.name === workflow && graph.version === version
  )?.code
  if (code === undefined || reason === undefined || reason.includes(rollbackEndedMessage)) return false
  const failure = Cause.squash(Cause.fromReasons(code.codecs.cause.decode(reason).reasons.filter(isCompensationFailed)))
  if (!(failure instanceof CompensationFailed)) return false
  for (const step of yield* host.journal.toUndo(key, undefined, Number.MAX_SAFE_INTEGER)) {
    if (isDurableChildCall(step)) {
      const child = yield* host.journal.find(workflowOf(step), step.name, true)
      if (child?.status === "failed" && !(yield* mayUndoAgain(host, child))) return false
      continue
    }
    const spec = code.machine.specs.get(step.state)
    // No policy retries a defect. A step of kind `run` belongs to an in-memory child, which has its own policies.
    const hasDied = failure.failures.some(({ cause, state }) => state === step.state && Cause.hasDies(cause))
    if (hasDied || step.kind === "run" || !spec || !compensationsOf(spec).every(retriesEveryError)) return false
  }
  return true
})

const compensationsOf = ({ policies, work }: HandlerSpec): ReadonlyArray<Compensation> => [
  ...policies.flatMap((policy) => (policy._tag === "undo" ? policy.compensation : [])),
  ...branchSpecs(work).flatMap(({ compensation }) => compensation ?? [])
]

/** A schedule can refuse an error too, unless Sluice has built it from a fixed `delay`. */
const retriesEveryError = ({ retry }: Compensation): boolean =>
  retry !== undefined &&
  (retry.times ?? Infinity) >= 1 &&
  (retry.while ?? retry.until) === undefined &&
  (retry.schedule === undefined || "isBackoff" in retry)
