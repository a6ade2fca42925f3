/**
 * Recognises the stated limits under which a refund in `toUndo` needs more than `cancel` and `undoAgain`. The run must
 * name the cause, and the payment's own history must show it.
 */
import type { Report } from "../Auditor.ts"
import { hasBranches } from "../life/Life.ts"
import { framesOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import type { Payment } from "../world/Bank.ts"
import { lineOf, type StoredRuns } from "../world/StoredRuns.ts"
import {
  cutOffChild,
  hasLeftPromise,
  isAtOutdatedExit,
  leftPromise,
  outdatedExit,
  unstoredWork,
  wasCutOff
} from "./blocks.ts"
import type { Wishes } from "./Wishes.ts"

export const whyStillOwed = (
  business: Business,
  wishes: Wishes,
  report: Report,
  payment: Payment
): string | undefined => {
  if (cameAfterUndo(business, payment)) return lateCharge
  if (report.run.status === "failed") return whyByHand(business, wishes, report, payment)
  if (isAtOutdatedExit(business.world, report)) return outdatedExit
  return hasMovedBranches(business, wishes, report)
    ? "stored branches that a migration's new state cannot read"
    : undefined
}

export const lateCharge = "a slow charge reached the bank after its refund, with a warning"

/** Whether the bank got the refund before the charge, whose Promise a shutdown or the end of `work` had abandoned. */
export const cameAfterUndo = ({ bank, world }: Business, { key }: Payment): boolean =>
  bank.cancelled.has(key) &&
  world.warnings.some(({ text }) => text.includes(`after the step was undone. Check the work '${key}'`))

const whyByHand = ({ runs, world }: Business, wishes: Wishes, report: Report, payment: Payment): string | undefined => {
  const { id, undo } = payment
  const { path, step } = framesOf(id).at(-1)!
  const { run } = report.children.find(({ run }) => run.input?.path === path) ?? report
  const { reason = "" } = run
  const original = wishes.original(step)
  if (undo === undefined && !original?.journal && reason.includes("has got a compensation since"))
    return original?.kind && unstoredWork
  if (reason.includes("Check the work '") && hasLeftPromise(world, step)) return leftPromise
  if (!original?.unfinished && !original?.byKey && wasCutOff(runs, run)) return cutOffChild
  if (reason.includes(`Check the work '${run.id}/`) && wasTerminatedDuring(runs, run.id, payment))
    return "an undo by hand, for a request that was under way when an operator terminated the run"
  const rootStep = framesOf(id)[0]!.step
  // The root can reach the durable children of an in-memory child only through that child's code.
  const removalReason = wishes.original(rootStep)?.child?.inMemory ? (report.run.reason ?? "") : reason
  if (wishes.step(rootStep) === undefined && /has no compensation|Undo the work '/.test(removalReason))
    return "an undo by hand, for a compensation that a deploy removed"
  if (reason.includes("reads a value that") && original?.refused && !original.byKey)
    return "an undo by hand, for an invalid result"
  if (reason.includes("The stored value of 'Done' does not match") && original?.kind === "once" && !original.byKey)
    return "an undo by hand, for an exit's payload that a deploy has outdated"
  return undefined
}

const wasTerminatedDuring = (runs: StoredRuns, runId: string, { answers }: Payment): boolean =>
  lineOf(runs.find(runId))
    .at(-1)!
    .messages.some(({ at, kind }) => kind === "terminate" && answers.every((answer) => answer.at >= at))

/** Whether the run is unreadable because a deploy has removed a state in which a branch had stored its result. */
const hasMovedBranches = ({ world }: Business, wishes: Wishes, { run }: Report): boolean =>
  run.status === "blocked" &&
  /^The stored value of '(approval|p?\d+)' does not match/.test(run.reason ?? "") &&
  world.life.steps.some((step) => hasBranches(step) && wishes.step(step.id) === undefined)
