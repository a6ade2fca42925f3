/**
 * Checks the outcome as a customer sees it: whoever paid gets the parcel or a refund, and gets both only if the program's
 * own rules call for it. A customer is a child run that charges and then ships.
 *
 * What the customer got is read from the ledger. What the engine told a join function or a catch is not trusted, because
 * a parent that wrongly takes its child for late is otherwise consistent.
 */
import { callsChild, hasBranches, isShipment, needsApproval, type Step } from "../life/Life.ts"
import { callerOf, framesOf, orderOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import { dateOf } from "../program/route.ts"
import { partsOf } from "../program/Table.ts"
import {
  branchTimeoutOf,
  giveUpMillis,
  overallMillis,
  slowJoinMillis,
  stateLimitOf,
  timeLimitOf
} from "../program/timeLimits.ts"
import type { Payment } from "../world/Bank.ts"
import type { Excuse } from "../world/Cases.ts"
import { endedStatuses, type Network } from "../world/Network.ts"
import { lineOf, type StoredRun } from "../world/StoredRuns.ts"
import { decisionTime } from "./decisionTime.ts"
import type { Money } from "./Money.ts"
import type { Order } from "./Order.ts"
import { StepRecord } from "./StepRecord.ts"
import { commandsTo } from "./Stops.ts"
import { whyTimerEndsRace } from "./slowLosers.ts"

const doneAt = ({ statuses }: StoredRun): number =>
  statuses.find(({ status }) => status === "done")?.at ?? Number.POSITIVE_INFINITY

/** The engine takes a parent for punctual if it is loaded within a second. */
const minLateMillis = 1500

const lateParent = "a late parent undid its child"

export class Customers {
  private readonly business: Business
  private readonly network: Network
  private readonly money: Money

  constructor(business: Business, network: Network, money: Money) {
    this.business = business
    this.network = network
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
    if (order.attempt.terminatedAt !== undefined) return "neither: an operator chose to undo nothing"
    if (!this.money.isOwed(order, charge)) return "neither: the charge was final before the stop, or cannot be undone"
    const last = this.business.diary.decisions.findLast(({ runId }) => runId === run.id)!
    const isSkipped =
      run.status === "done" && (!isShipment({ id: framesOf(last.visit).at(-1)!.step }) || last.paid.length === 0)
    return isSkipped && "neither: the program skips the shipment"
  }

  /** A reason counts only if it preceded the refund, because an undeserved timeout often leads to a rollback too. */
  private whyBoth(run: StoredRun, refundedAt: number): Excuse {
    // `Stops` checks that such a shipment began before the stop.
    if (doneAt(run) > refundedAt) return "both: the child was stopped while it shipped"
    for (const one of lineOf(run)) {
      const excuse = one.parent
        ? this.whyDiscarded(one, refundedAt)
        : this.whyRolledBack(one, lineOf(run).at(-2)!, refundedAt)
      if (excuse) return `both: ${excuse}`
    }
    return undefined
  }

  private whyRolledBack(root: StoredRun, child: StoredRun, refundedAt: number): Excuse {
    const haltedAt = root.messages.find(({ name }) => name === "Halt")?.at ?? Infinity
    const stoppedAt = Math.min(...commandsTo(root).map(({ at }) => at), root.deadline ?? Infinity)
    if (haltedAt < Math.min(stoppedAt, refundedAt) && this.missedEnd(root, child, haltedAt)) return lateParent
    return Math.min(haltedAt, stoppedAt) <= refundedAt && "the order was rolled back"
  }

  /** Whether a `Halt` found the order in the calling state only because no process had seen that the step had ended. */
  private missedEnd(root: StoredRun, child: StoredRun, haltedAt: number): boolean {
    const { diary, runs, world } = this.business
    const { settledAt, succeededAt } = this.branchesBeside(child, haltedAt)
    const step = callerOf(world.life, child.path)!
    const decidedAt = decisionTime(step, succeededAt, settledAt)
    if (runs.calledWith(child).some((one) => isLoserBeingUndone(one, decidedAt, haltedAt))) return false
    const endedAt = decidedAt + (step.slowJoin ? slowJoinMillis : 0)
    const loadedAt = root.reloadTimes.find((at) => at >= endedAt) ?? 0
    const hasMovedOn = diary.decisions.some(({ visit }) => visit === framesOf(child.path)[0]!.visit)
    return endedAt < haltedAt && loadedAt >= Math.max(haltedAt, endedAt + minLateMillis) && !hasMovedOn
  }

  /** Returns the rule by which the calling step goes on without this child. */
  private whyDiscarded(run: StoredRun, refundedAt: number): Excuse {
    const { world } = this.business
    const { life } = world
    const step = callerOf(life, run.path)!
    const deadline = run.calledSince + timeLimitOf(step, partOf(run))
    if (doneAt(run) >= deadline || doneAt(run) > refundedAt) return "the child or its parent did not end in time"
    const { settledAt, succeededAt } = this.branchesBeside(run, refundedAt)
    const hasLosers = step.join === "any" || step.join === "atLeast" || step.until !== undefined
    const decidedAt = decisionTime(step, succeededAt, settledAt)
    const stateDeadline = run.calledSince + stateLimitOf(step)
    if (canFail(step) && decidedAt >= Math.min(refundedAt, stateDeadline)) return "a sibling failed or was late"
    if (this.lapsesAt(run, step) <= Math.min(decidedAt, refundedAt)) return "a sibling outlasted the running timer"
    if (hasLosers && this.hasRival(run, refundedAt, settledAt)) return "the child lost a race"
    const timerAt = step.giveUp ? run.calledSince + giveUpMillis : Infinity
    const race =
      timerAt <= refundedAt && whyTimerEndsRace(this.business.bank, run.parent!, step, run.calledSince, timerAt)
    if (race) return race
    if (timerAt <= refundedAt && this.awaitsUndo(run, step, timerAt))
      return "a timer ended a join that waited for an undo"
    const wasLate = run.parent!.reloadTimes.some((at) => doneAt(run) <= at && at <= refundedAt)
    if (wasLate && (step.mixed || step.giveUp || step.overall || needsApproval(step))) return lateParent
    const lastNeededAt = Math.max(doneAt(run), decidedAt < stateDeadline ? decidedAt : 0)
    if (deadline <= refundedAt && lastNeededAt + this.network.delayWithin(run.calledSince, deadline) >= deadline)
      return "a limit around a child counts the journal's time"
    const isChanged = [...(life.events ?? []), ...(life.acts ?? [])].some(
      ({ change = "", of }) => of === step.id && /remove|Branch/.test(change)
    )
    return isChanged && "a deploy removed the call"
  }

  /** After a crash, a failed branch's undo waits for the grace period of the earlier attempt, and the join waits for that undo. */
  private awaitsUndo({ calledSince, path }: StoredRun, step: Step, dueAt: number): boolean {
    const { bank, world } = this.business
    const { visit } = framesOf(path).at(-1)!
    const hasFailedBranch = bank.services.some(
      ({ fails, from, id }) => fails && from <= dueAt && framesOf(id).at(-1)!.visit === visit
    )
    return step.undo === true && hasFailedBranch && world.forgottenUntil >= calledSince
  }

  /** Returns when an `overall` timer ends the calling step, or Infinity. It counts from the step's first round. */
  private lapsesAt(run: StoredRun, step: Step): number {
    const { runs, world } = this.business
    if (step.overall !== "refuse") return Infinity
    const first = runs.all.find(
      ({ parent, path }) => parent === run.parent && callerOf(world.life, path)?.id === step.id
    )!
    return Math.max(first.calledSince, step.date ? dateOf(step) : 0) + overallMillis
  }

  /** Whether another branch may have won the race, because it had ended and was not undone before this child was. */
  private hasRival(run: StoredRun, refundedAt: number, settledAt: (part: string) => number): boolean {
    const { bank, world } = this.business
    const isUndone = (part: string) => {
      const prefix = `${framesOf(run.path).at(-1)!.visit}/${part}`
      const charges = bank.payments.filter(({ at, id, undo }) => undo && at < refundedAt && id.startsWith(prefix))
      return charges.length > 0 && charges.every((charge) => (charge.refundedAt ?? Infinity) < refundedAt)
    }
    const step = callerOf(world.life, run.path)!
    // A branch's catch turns any failure into a success.
    return partsOf(step).some(
      (part) => part !== partOf(run) && (step.fallback || (settledAt(part) <= refundedAt && !isUndone(part)))
    )
  }

  /** Returns when each branch of the calling step succeeded within its own timeout, and when it had ended in any way. */
  private branchesBeside(run: StoredRun, until: number) {
    const { bank, runs, world } = this.business
    const step = callerOf(world.life, run.path)!
    const record = new StepRecord(bank, run.parent!.path, step, run.calledSince, until)
    const childDoneAt = (part: string) => {
      const child = runs.calledWith(run).findLast((one) => partOf(one) === part && one.createdAt < until)
      return child ? doneAt(child) : Infinity
    }
    return {
      settledAt: (part: string) => (callsChild(step, part) ? childDoneAt(part) : record.settledAt(part)),
      succeededAt: (part: string) => {
        const at = callsChild(step, part) ? childDoneAt(part) : record.succeededAt(part)
        return at < run.calledSince + branchTimeoutOf(step, part) ? at : Infinity
      }
    }
  }
}

/** Whether the parent has stopped this child since its join was decided, and still waits for its end at `time`. */
const isLoserBeingUndone = (run: StoredRun, decidedAt: number, time: number): boolean =>
  commandsTo(run).some(({ at }) => decidedAt <= at && at < time) &&
  !run.statuses.some(({ at, status }) => at <= time && endedStatuses.has(status))

const partOf = ({ path }: StoredRun): string => framesOf(path).at(-1)!.part

/** Whether other branches can make the whole step fail. */
const canFail = (step: Step): boolean =>
  hasBranches(step) && (step.join === undefined || step.join === "atLeast" || stateLimitOf(step) < Infinity)
