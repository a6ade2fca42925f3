/** Checks that a payment is only refunded and made again if the program called for that. */
import { hasBranches, isRace, type Life, retryOf, type Step, stepIn } from "../life/Life.ts"
import { callerOf, framesOf, orderOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import { timeoutOf } from "../program/timeLimits.ts"
import type { Payment } from "../world/Bank.ts"
import { lineOf, wasBlockedOrEnded, wasUnblocked } from "../world/StoredRuns.ts"
import { decisionTime } from "./decisionTime.ts"
import type { Order } from "./Order.ts"

/**
 * Whether a retry policy or an operator has repeated the work, or a call that leads to it. `Timeouts` checks that the
 * failure before such a retry was earned.
 */
const isCalledFor = ({ bank, runs, timeouts, world }: Business, earlier: Payment, later: Payment): boolean =>
  lineOf(runs.find(later.runId!)).some(
    (run) => wasBlockedOrEnded(run, earlier.at, later.at) || wasUnblocked(run, earlier.at, later.at)
  ) ||
  timeouts.retries.some(({ at, id }) => id === later.id && earlier.at <= at && at <= later.at) ||
  isRetryAfterCrash({ bank, world }, earlier, later) ||
  repeatedCallers(world.life, earlier, later).some((step) => step.each || retryOf(world.life, step.id))

/**
 * `.undo(…).retry(…)` refunds an attempt that failed or timed out. The next attempt is numbered 1 again if a crash came
 * between.
 */
const isRetryAfterCrash = (
  { bank, world }: Pick<Business, "bank" | "world">,
  earlier: Payment,
  later: Payment
): boolean => {
  const frame = framesOf(later.id).at(-1)!
  const step = stepIn(world.life, frame.step)
  if (step === undefined || earlier.by === later.by) return false
  // A guard that repeats a failed join first undoes all its branches, including those that succeeded.
  const visit = later.id.slice(0, later.id.lastIndexOf("/") + 1)
  const hasFailedBranch = bank.services.some(
    ({ fails, from, id, kind }) => fails && kind === "pay" && id.startsWith(visit) && from <= later.at
  )
  if (step.guard !== undefined && hasBranches(step) && hasFailedBranch) return true
  return bank.services.some(({ fails, from, id, kind, to }) => {
    const hasTimedOut = step.timeout === "attempt" && to - from >= timeoutOf(step)
    const isRetried = retryOf(world.life, step.id) && step.undoFirst && (fails || hasTimedOut)
    return isRetried && kind === "pay" && id === earlier.id && from <= earlier.at && earlier.at <= to
  })
}

/** Returns the steps that lead to a payment if one of them has called its child again. */
const repeatedCallers = (life: Life, earlier: Payment, later: Payment): ReadonlyArray<Step> =>
  earlier.runId === later.runId
    ? []
    : framesOf(later.id)
        .slice(0, -1)
        .map(({ step }) => stepIn(life, step)!)

/**
 * Whether the payment's child had lost a race to other children, and the parent has since blocked only on failed undos.
 * An operator's `retry` must then only finish that undo. A limit or retry of the whole state can discard the winners too.
 */
const hasLostRace = ({ runs, world }: Business, earlier: Payment, later: Payment): boolean => {
  const [loser, successor] = [runs.find(earlier.runId!), runs.find(later.runId!)]
  if (loser?.parent === undefined || successor === loser || successor?.parent !== loser.parent) return false
  const step = callerOf(world.life, loser.path)!
  if (!isRace(step) || (step.join === "within" && !step.until)) return false
  if (step.retry || step.each || step.fallback || step.timeout || step.giveUp) return false
  const blocks = loser.parent.statuses.filter(
    ({ at, status }) => status === "blocked" && earlier.at <= at && at <= later.at
  )
  const doneAt = (part: string): number =>
    runs
      .calledWith(loser)
      .find((run) => run !== loser && run.createdAt < successor.createdAt && framesOf(run.path).at(-1)!.part === part)
      ?.statuses.find(({ status }) => status === "done")?.at ?? Infinity
  const decidedAt = decisionTime(step, doneAt)
  return blocks.length > 0 && blocks.every(({ at, reason }) => decidedAt < at && reason?.includes("CompensationFailed"))
}

export const judgeRecharges = (business: Business, order: Order): void => {
  const { bank, world } = business
  const latest = new Map<string, Payment>()
  for (const payment of bank.payments.filter(({ id, runId }) => orderOf(id) === order.id && runId !== undefined)) {
    const earlier = latest.get(payment.id)
    latest.set(payment.id, payment)
    if (earlier?.refundedAt === undefined) continue
    world.cases.admit("Charges after a refund", undefined, payment.receipt)
    if (hasLostRace(business, earlier, payment)) world.violate("a retry calls the loser of a race again", payment.id)
    if (!isCalledFor(business, earlier, payment)) world.violate("charged, refunded and charged again", payment.id)
  }
}
