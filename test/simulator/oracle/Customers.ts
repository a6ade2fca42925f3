/**
 * Checks the outcome as a customer sees it: whoever paid gets the parcel or a refund, and gets both only if the program's
 * own rules call for it. A customer is a child run that charges and then ships.
 *
 * What the customer got is read from the ledger. What the engine told a join function or a catch is not trusted, because
 * a parent that wrongly takes its child for late is otherwise consistent.
 */
import { hasBranches, isShipment, type Step } from "../life/Life.ts"
import { callerOf, framesOf, orderOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import { timeLimitOf } from "../program/timeLimits.ts"
import type { Payment } from "../world/Bank.ts"
import type { Excuse } from "../world/Cases.ts"
import { lineOf, type StoredRun } from "../world/StoredRuns.ts"
import type { Money } from "./Money.ts"
import type { Order } from "./Order.ts"
import { commandsTo } from "./Stops.ts"

const doneAt = ({ statuses }: StoredRun): number =>
  statuses.find(({ status }) => status === "done")?.at ?? Number.POSITIVE_INFINITY

export class Customers {
  private readonly business: Business
  private readonly money: Money

  constructor(business: Business, money: Money) {
    this.business = business
    this.money = money
  }

  /** Call this once the order has ended, and has nothing left to undo. */
  judge(order: Order): void {
    const { bank, world } = this.business
    for (const run of this.business.runs.all) {
      if (orderOf(run.path) !== order.id || !callerOf(world.life, run.path)?.child?.steps.some(isShipment)) continue
      // A child that is called again serves the same customer, so only the last charge for each thing counts.
      const own = bank.payments.filter(({ id }) => framesOf(id).at(-1)!.path === run.path)
      const hasParcel = own.some(({ id }) => isShipment({ id: framesOf(id).at(-1)!.step }))
      const latest = [...new Map(own.map((payment) => [payment.id, payment])).values()]
      for (const charge of latest.filter((one) => one.undo && one.runId === run.id && this.isConfirmed(run, one)))
        if (hasParcel === (charge.refundedAt === undefined)) world.cases.admit("Customers", undefined, charge.receipt)
        else if (hasParcel) this.report(this.whyBoth(run, charge.refundedAt!), "both the parcel and a refund", charge)
        else this.report(this.whyNeither(order, run, charge), "neither the parcel nor a refund", charge)
    }
  }

  private report(excuse: Excuse, outcome: string, { id, receipt }: Payment): void {
    const { world } = this.business
    if (world.cases.admit("Customers", excuse, receipt)) world.violate(`a customer gets ${outcome}`, id)
  }

  /** Whether the child went on in the belief that this charge was made. */
  private isConfirmed(run: StoredRun, { id }: Payment): boolean {
    const { part, visit } = framesOf(id).at(-1)!
    const decision = this.business.diary.decisions.findLast((one) => one.runId === run.id && one.visit === visit)
    return decision?.paid.includes(part) === true
  }

  private whyNeither(order: Order, run: StoredRun, charge: Payment): Excuse {
    if (order.attempt.isTerminated) return "neither: an operator chose to undo nothing"
    if (!this.money.isOwed(order, charge)) return "neither: the charge was final before the stop, or cannot be undone"
    const last = this.business.diary.decisions.findLast(({ runId }) => runId === run.id)!
    const isSkipped = run.status === "done" && !isShipment({ id: framesOf(last.visit).at(-1)!.step })
    return isSkipped && "neither: the program skips the shipment"
  }

  /** A reason counts only if it preceded the refund, because an undeserved timeout often leads to a rollback too. */
  private whyBoth(run: StoredRun, refundedAt: number): Excuse {
    // `Stops` checks that such a shipment began before the stop.
    if (doneAt(run) > refundedAt) return "both: the child was stopped while it shipped"
    for (const one of lineOf(run)) {
      const excuse = one.parent ? this.whyDiscarded(one, refundedAt) : this.whyRolledBack(one, refundedAt)
      if (excuse) return `both: ${excuse}`
    }
    return undefined
  }

  private whyRolledBack(root: StoredRun, refundedAt: number): Excuse {
    const halts = root.messages.filter(({ name }) => name === "Halt")
    const times = [...[...commandsTo(root), ...halts].map(({ at }) => at), root.deadline ?? Number.POSITIVE_INFINITY]
    return Math.min(...times) <= refundedAt && "the order was rolled back"
  }

  /** Returns the rule by which the calling step goes on without this child. */
  private whyDiscarded(run: StoredRun, refundedAt: number): Excuse {
    const { life } = this.business.world
    const step = callerOf(life, run.path)!
    const siblings = this.business.runs.calledWith(run)
    const deadline = run.calledSince + timeLimitOf(step)
    const isMissing = (one: StoredRun) => doneAt(one) >= deadline || doneAt(one) > refundedAt
    if (isMissing(run)) return "the child or its parent did not end in time"
    if ((step.join === "any" || step.until) && siblings.some((one) => one !== run && doneAt(one) <= refundedAt))
      return "the child lost a race"
    if (needsAll(step) && (siblings.length < 3 || siblings.some(isMissing))) return "a sibling failed or was late"
    const isChanged = [...(life.events ?? []), ...(life.acts ?? [])].some(
      ({ change = "", of }) => of === step.id && /remove|Branch/.test(change)
    )
    return isChanged && "a deploy removed the call"
  }
}

/** Whether one child can make the whole step fail. */
const needsAll = (step: Step): boolean => hasBranches(step) && (step.join === undefined || step.timeout !== undefined)
