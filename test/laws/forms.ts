/** Declares a handler's compensations and retries in the way that the form of its workflow allows. */
import { Record, Schedule } from "effect"
import type { Scenario } from "./cells.ts"
import { type Disturbance, disturbances } from "./disturbances.ts"

/** A loosely typed handler, so that the same policies can be applied to every place. */
export interface Step {
  on(functions: object): Step
  after(millis: number, then: unknown): Step
  timeout(millis: number): Step
  catchTag(tag: string, then: unknown): Step
  retry(options: object): Step
  compensate(compensations: object, options: object): Step
  undo(undo: object, options: object): Step
  policy(policies: object): Step
}

interface UndoOptions {
  readonly retry: object
  readonly timeout: string
}

/** The delay is long enough for a durable run to be parked between attempts. */
const retry = { times: 3, schedule: Schedule.spaced("6 seconds") }

export const formOf = ({ disturbance, form }: Scenario) => {
  const { isPatient, policy }: Disturbance = disturbances[disturbance]

  /** Adds the policies that the disturbance needs. */
  const guarded = (step: Step, timeoutSeconds = 40) => {
    if (policy === undefined || policy === "catch") return step
    return (policy === "timeout" ? step.timeout(timeoutSeconds * 1000) : step).retry(retry)
  }

  /** `.undo` keeps its default grace period, and its default retries unless the disturbance has its own. */
  const undo = (step: Step, refund: object, { retry, timeout }: UndoOptions) =>
    step.undo(refund, isPatient ? { retry, timeout } : { timeout })

  // The casts are safe because these policies change neither a handler's state nor the results of its branches.
  return {
    guarded,
    undoable: <H>(handler: H, target: string, refund: object, options: UndoOptions) =>
      (form
        ? undo(handler as Step, refund, options)
        : (handler as Step).compensate({ [target]: refund }, options)) as H,
    /** `Workflow.durable` rejects a `.retry` after the join of such branches, so there each branch gets the policies. */
    undoableBranches: <B>(branches: B, refunds: object, options: UndoOptions) => {
      if (form === undefined) return (branches as Step).compensate(refunds, options) as B
      const guard = (branch: Step) => guarded(branch)
      const policies = typeof refunds === "function" ? guard : Record.map({ ...refunds }, () => guard)
      return undo((branches as Step).policy(policies), refunds, options) as B
    }
  }
}
