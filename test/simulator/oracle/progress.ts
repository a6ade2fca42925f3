/**
 * Checks that no run is silently stuck: once the system is idle, each run has either ended or reports what it is
 * waiting for.
 */
import type { Report, Statement } from "../Auditor.ts"
import { allSteps, hasBranches, type Step } from "../life/Life.ts"
import { bulkheadPermits } from "../program/guards.ts"
import { endedStatuses } from "../world/Network.ts"
import type { World } from "../world/World.ts"
import type { Order } from "./Order.ts"

/** Returns why the order's run or one of its children is blocked, or `undefined` if none is. */
export const whyBlocked = (report: Report): string | undefined => {
  const blocked = endedStatuses.has(report.run.status)
    ? undefined
    : [report, ...report.children].find(({ run }) => run.status === "blocked")
  return blocked && (blocked.run.reason ?? "")
}

/** Counts the warnings that a step did not finish within the timeout of `Durable.work`. */
export const timesTooSlow = ({ warnings }: World): number =>
  warnings.filter(({ text }) => text.includes("did not end within the `timeout` of `work`")).length

/** Each call of `Durable.work` repeats the branches that are not stored, so all of them must get a turn in one call. */
const mayOutlastEveryCall = (step: Step): boolean =>
  hasBranches(step) && step.sharedRate === true && !step.journal && !step.undo

const wantsApproval = ({ run: { status, waitsFor } }: Report): boolean =>
  (status === "waiting" || status === "running") && waitsFor.some((name) => name.startsWith("Ok"))

/** Whether the run waits for a person in memory. See "Waits that stay in memory" in docs/reference/runs.md. */
const keepsSlot = ({ life }: World, report: Report): boolean => {
  const { status, stored, state = stored?.state } = report.run
  // A deploy renames a state by adding a suffix.
  const step = life.steps.findLast(({ id }) => state?.startsWith(id))
  if (status !== "running" || step === undefined) return false
  if ((step.guard || step.guardedBy || hasBranches(step)) && whyBlocked(report) !== undefined) return true
  const hasBranchPolicy = Boolean(step.each || step.eachTimeout || step.fallback || step.sharedRate || step.guardedBy)
  return step.kind === "split" && (!step.journal || hasBranchPolicy) && wantsApproval(report)
}

/** Whether other runs keep all the workers' slots, so that this run cannot execute. */
export const lacksSlot = (world: World, report: Report, all: ReadonlyArray<Report>): boolean => {
  const { slots, twoWorkers } = world.life
  const slotsKept = all.filter((other) => other !== report && keepsSlot(world, other)).length
  return slots !== undefined && slotsKept >= slots * (twoWorkers ? 2 : 1)
}

/** Whether the order needs a bulkhead whose permits other orders hold while they wait for their blocked children. */
const lacksPermit = ({ life }: World, report: Report, all: ReadonlyArray<Report>): boolean =>
  allSteps(life.steps).some(({ child, guardedBy, id }) => {
    const isInStep = ({ run: { status, stored, state = stored?.state } }: Statement) =>
      !endedStatuses.has(status) && state?.replaceAll("_", "") === id
    const holdsPermit = ({ run }: Statement) => run.status === "blocked" && run.input?.path.includes(`/${id}:`)
    return (
      child &&
      guardedBy === "bulkhead" &&
      [report, ...report.children].some(isInStep) &&
      all.flatMap(({ children }) => children).filter(holdsPermit).length >= bulkheadPermits
    )
  })

export const judgeProgress = (world: World, order: Order, report: Report, all: ReadonlyArray<Report>): void => {
  const { queuedFor, state, status } = report.run
  const { limit } = world.life
  const reason = whyBlocked(report)
  if (reason === "") world.violate("blocked without a reason", order.id)
  if (endedStatuses.has(status) || reason !== undefined) return
  // While the bank is slow, no `Durable.work` call is long enough for a request. The run only has to end once the bank
  // has recovered.
  if (!world.isMended && timesTooSlow(world) > 0) return
  if (timesTooSlow(world) > 0 && allSteps(world.life.steps).some(mayOutlastEveryCall)) return
  const ahead = all.filter(({ run }) => !endedStatuses.has(run.status) && run.status !== "queued").length
  const isInLine = status === "queued" && queuedFor !== undefined && typeof limit === "number" && ahead >= limit
  if (lacksSlot(world, report, all)) return
  if (order.attempt.cancelledAt === undefined && lacksPermit(world, report, all))
    world.cases.admit("Progress", "blocked children of other orders fill a bulkhead", order.id)
  else if (order.attempt.cancelledAt !== undefined || !(isInLine || wantsApproval(report)))
    world.violate("never ends", `${order.id} in ${state}`)
}
