/** Checks that a payment is only refunded and made again if the program called for that. */
import { isRace, type Life, retryOf, type Step, stepIn } from "../life/Life.ts"
import { framesOf, orderOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import { isTroubled, type Payment } from "../world/Bank.ts"
import type { Excuse } from "../world/Cases.ts"
import { lineOf, wasBlockedOrEnded } from "../world/StoredRuns.ts"
import type { Order } from "./Order.ts"
import { warnedLimit } from "./warnings.ts"

/**
 * Whether a retry policy or an operator has repeated the work, or a call that leads to it. `Timeouts` checks that the
 * failure before such a retry was earned.
 */
const isCalledFor = ({ runs, timeouts, world }: Business, earlier: Payment, later: Payment): boolean =>
  lineOf(runs.find(later.runId!)).some((run) => wasBlockedOrEnded(run, earlier.at, later.at)) ||
  timeouts.retries.some(({ at, id }) => id === later.id && earlier.at <= at && at <= later.at) ||
  repeatedCallers(world.life, earlier, later).some((step) => step.each || retryOf(world.life, step.id))

/** Returns the steps that lead to a payment if one of them has called its child again. */
const repeatedCallers = (life: Life, earlier: Payment, later: Payment): ReadonlyArray<Step> =>
  earlier.runId === later.runId
    ? []
    : framesOf(later.id)
        .slice(0, -1)
        .map(({ step }) => stepIn(life, step)!)

const whyRepeated = ({ bank, diary, runs, world }: Business, earlier: Payment, later: Payment): Excuse => {
  const line = lineOf(runs.find(later.runId!))
  const isBetween = (at: number) => earlier.at <= at && at <= later.at
  if (!line.some(({ reloadTimes }) => reloadTimes.some(isBetween))) return undefined
  const hasCrashed = world.forgottenUntil >= earlier.at
  const isHalted = [...diary.heard].some(([signal, at]) => signal.startsWith("halt") && at <= earlier.refundedAt!)
  const cutOffHalt =
    warnedLimit(world, line.at(-1)!.id, "cutOffSignal") ||
    (hasCrashed && "a crash cut off a signal that was undoing the work")
  if (isHalted && cutOffHalt) return cutOffHalt
  const { visit } = framesOf(later.id)[0]!
  const hasFailed = bank.services.some(
    (one) => isTroubled(one) && one.id.startsWith(`${visit}/`) && one.from < earlier.refundedAt!
  )
  if (hasFailed && hasCrashed) return "a crash lost the failure that was being undone"
  return repeatedCallers(world.life, earlier, later).some(isRace) && "children race again after a restart"
}

export const judgeRecharges = (business: Business, order: Order): void => {
  const { bank, world } = business
  const latest = new Map<string, Payment>()
  for (const payment of bank.payments.filter(({ id, runId }) => orderOf(id) === order.id && runId !== undefined)) {
    const earlier = latest.get(payment.id)
    latest.set(payment.id, payment)
    if (earlier?.refundedAt === undefined) continue
    const holds = isCalledFor(business, earlier, payment)
    const excuse = !holds && whyRepeated(business, earlier, payment)
    if (world.cases.admit("Charges after a refund", excuse, payment.receipt) && !holds)
      world.violate("charged, refunded and charged again", payment.id)
  }
}
