/** Declares a handler's undos and retries, in the way that a durable or an in-memory workflow allows. */
import { Record, Schedule } from "effect"
import type { Cell } from "./cells.ts"
import { type Disturbance, disturbances } from "./disturbances.ts"

/** A loosely typed handler, so that the same policies can be applied to every place. */
export interface Step {
  on(functions: object): Step
  after(millis: number, then: unknown): Step
  timeout(millis: number): Step
  catchTag(tag: string, then: unknown): Step
  retry(options: object): Step
  undo(undo: object, options: object): Step
  policy(policies: object): Step
}

/** The delay is long enough for a durable run to be parked between attempts. */
const retry = { times: 3, schedule: Schedule.spaced("6 seconds") }

export const patientRetry = { ...retry, times: 1 }

export const formOf = ({ disturbance, journal }: Cell, callsChild: boolean) => {
  const { isPatient, policy }: Disturbance = disturbances[disturbance]

  /** Adds the policies that the disturbance needs. */
  const guarded = (step: Step, timeoutSeconds = 40) => {
    if (policy === undefined || policy === "catch") return step
    return (policy === "timeout" ? step.timeout(timeoutSeconds * 1000) : step).retry(retry)
  }

  /** `.undo` keeps its default grace period, and its default retries unless the disturbance has its own. */
  const undo = (step: Step, refund: object) =>
    step.undo(refund, { timeout: "10 seconds", ...(isPatient && { retry: patientRetry }) })

  // The casts are safe because these policies change neither a handler's state nor the results of its branches.
  return {
    guarded,
    undoable: <H>(handler: H, refund: object) => undo(handler as Step, refund) as H,
    /** If a `.retry` after the join is rejected, as in `Workflow.durable` or beside a call, each branch gets the policies. */
    undoableBranches: <B>(branches: B, refunds: object) => {
      if (journal === "none" && !callsChild) return undo(branches as Step, refunds) as B
      const guard = (branch: Step) => guarded(branch)
      const policies = typeof refunds === "function" ? guard : Record.map({ ...refunds }, () => guard)
      return undo((branches as Step).policy(policies), refunds) as B
    }
  }
}
