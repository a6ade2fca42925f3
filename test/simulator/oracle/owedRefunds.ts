/**
 * Recognises the stated limits under which a refund in `toUndo` needs more than `cancel` and `undoAgain`. The run must
 * name the cause, and the payment's own history must show it.
 */
import type { Report } from "../Auditor.ts"
import { framesOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import type { Payment } from "../world/Bank.ts"
import { lineOf, type StoredRuns } from "../world/StoredRuns.ts"
import { unstoredWork, whyUnreadable } from "./blocks.ts"
import type { Wishes } from "./Wishes.ts"

export const whyStillOwed = (
  business: Business,
  wishes: Wishes,
  report: Report,
  payment: Payment
): string | undefined => {
  if (cameAfterUndo(business, payment)) return lateCharge
  if (report.run.status === "failed") return whyByHand(business, wishes, report, payment)
  return whyUnreadable(business.world, report)
}

export const lateCharge = "a slow charge reached the bank after its refund, with a warning"

/** Whether the bank got the refund before the charge, whose Promise a shutdown or the end of `work` had abandoned. */
export const cameAfterUndo = ({ bank, world }: Business, { key }: Payment): boolean =>
  bank.cancelled.has(key) &&
  world.warnings.some(({ text }) => text.includes(`after the step was undone. Check the work '${key}'`))

const whyByHand = ({ runs }: Business, wishes: Wishes, report: Report, payment: Payment): string | undefined => {
  const { id, undo } = payment
  const { path, step } = framesOf(id).at(-1)!
  const { run } = report.children.find(({ run }) => run.input?.path === path) ?? report
  const { reason = "" } = run
  const original = wishes.original(step)
  // A stored reason is shortened, so the rest of this message may be missing.
  if (undo === undefined && !original?.journal && reason.includes("has got a")) return original?.kind && unstoredWork
  if (reason.includes(`Check the work '${run.id}/`) && wasTerminatedDuring(runs, run.id, payment))
    return "an undo by hand, for a request that was under way when an operator terminated the run"
  const rootStep = framesOf(id)[0]!.step
  if (wishes.step(rootStep) === undefined && /has no compensation|Undo the work '/.test(reason))
    return "an undo by hand, for a compensation that a deploy removed"
  if (reason.includes("reads a value that") && original?.refused && original.receipt)
    return "an undo by hand, for an invalid result"
  return undefined
}

const wasTerminatedDuring = (runs: StoredRuns, runId: string, { answers }: Payment): boolean =>
  lineOf(runs.find(runId))
    .at(-1)!
    .messages.some(({ at, kind }) => kind === "terminate" && answers.every((answer) => answer.at >= at))
