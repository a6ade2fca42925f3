/** Checks that a payment is only refunded and made again if the program called for that. */
import { type Life, retryOf, type Step, stepIn } from "../life/Life.ts"
import { framesOf, orderOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import type { Payment } from "../world/Bank.ts"
import { lineOf, wasBlockedOrEnded, wasUnblocked } from "../world/StoredRuns.ts"
import type { Order } from "./Order.ts"

/**
 * Whether a retry policy or an operator has repeated the work, or a call that leads to it. `Timeouts` checks that the
 * failure before such a retry was earned.
 */
const isCalledFor = ({ runs, timeouts, world }: Business, earlier: Payment, later: Payment): boolean =>
  lineOf(runs.find(later.runId!)).some(
    (run) => wasBlockedOrEnded(run, earlier.at, later.at) || wasUnblocked(run, earlier.at, later.at)
  ) ||
  timeouts.retries.some(({ at, id }) => id === later.id && earlier.at <= at && at <= later.at) ||
  repeatedCallers(world.life, earlier, later).some((step) => step.each || retryOf(world.life, step.id))

/** Returns the steps that lead to a payment if one of them has called its child again. */
const repeatedCallers = (life: Life, earlier: Payment, later: Payment): ReadonlyArray<Step> =>
  earlier.runId === later.runId
    ? []
    : framesOf(later.id)
        .slice(0, -1)
        .map(({ step }) => stepIn(life, step)!)

export const judgeRecharges = (business: Business, order: Order): void => {
  const { bank, world } = business
  const latest = new Map<string, Payment>()
  for (const payment of bank.payments.filter(({ id, runId }) => orderOf(id) === order.id && runId !== undefined)) {
    const earlier = latest.get(payment.id)
    latest.set(payment.id, payment)
    if (earlier?.refundedAt === undefined) continue
    world.cases.admit("Charges after a refund", undefined, payment.receipt)
    if (!isCalledFor(business, earlier, payment)) world.violate("charged, refunded and charged again", payment.id)
  }
}
