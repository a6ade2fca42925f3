/**
 * Names for the parts of a run in spans, log lines and metrics. Names are dotted. `error.type` comes from the OpenTelemetry conventions,
 * which have no names for workflows yet.
 */
import { Cause, Effect } from "effect"
import { CompensationFailed } from "../../base/Errors.ts"
import { getErrorName, isInstance } from "../../base/formatErrorLine.ts"

export const attribute = {
  workflow: "workflow.name",
  runId: "workflow.run.id",
  state: "workflow.state",
  attempt: "workflow.attempt",
  branch: "workflow.branch",
  target: "workflow.target",
  exit: "workflow.exit",
  strategy: "workflow.strategy",
  status: "workflow.status",
  errorType: "error.type"
} as const

/** Tag or name of the error or defect of a cause; `undefined` for an interruption. */
export const errorTypeOf = ({ reasons }: Cause.Cause<unknown>): string | undefined => {
  const reason = reasons.find(isFailure) ?? reasons.find(Cause.isDieReason)
  if (reason === undefined) return undefined
  const error = Cause.isFailReason(reason) ? reason.error : reason.defect
  return getErrorName(error) ?? typeof error
}

/** Whether a reason is a failure. `CompensationFailed` always is, even if an interrupted run has it as a defect. */
export const isFailure = (reason: Cause.Reason<unknown>): reason is Cause.Fail<unknown> | Cause.Die =>
  Cause.isFailReason(reason) || (Cause.isDieReason(reason) && isInstance(reason.defect, CompensationFailed))

export const warnOfRun = (workflow: string, id: string, text: string): Effect.Effect<void> =>
  Effect.annotateLogs(Effect.logWarning(text), { [attribute.workflow]: workflow, [attribute.runId]: id })
