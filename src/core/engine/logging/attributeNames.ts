/**
 * The attribute names that describe a run in spans, logs and metrics. `error.type` comes from the OpenTelemetry
 * conventions, which have no names for workflows yet.
 */
import { Cause } from "effect"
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
  warning: "workflow.warning",
  errorType: "error.type"
} as const

/** Returns the tag or name of a cause's error or defect, or `undefined` if the cause is only an interruption. */
export const getErrorType = ({ reasons }: Cause.Cause<unknown>): string | undefined => {
  const reason = reasons.find(isFailure) ?? reasons.find(Cause.isDieReason)
  if (reason === undefined) return undefined
  const error = Cause.isFailReason(reason) ? reason.error : reason.defect
  return getErrorName(error) ?? typeof error
}

/**
 * Whether a reason is an expected failure. `CompensationFailed` always counts, even when an interrupted run raises it
 * as a defect.
 */
export const isFailure = (reason: Cause.Reason<unknown>): reason is Cause.Fail<unknown> | Cause.Die =>
  Cause.isFailReason(reason) || (Cause.isDieReason(reason) && isInstance(reason.defect, CompensationFailed))
