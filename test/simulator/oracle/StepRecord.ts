/** Works out from the bank's records how long the functions of one step were working, and when they ended. */
import { hasBranches, type Step } from "../life/Life.ts"
import { framesOf } from "../program/businessIds.ts"
import { retries } from "../program/Program.ts"
import { branchTimeoutOf, pollPauseMillis, slowJoinMillis, timeoutOf } from "../program/timeLimits.ts"
import type { Bank, Service } from "../world/Bank.ts"

const partOf = ({ id }: Service): string => framesOf(id).at(-1)?.part ?? ""

const sum = (numbers: ReadonlyArray<number>): number => numbers.reduce((total, one) => total + one, 0)

const durationOf = ({ from, to }: Service): number => to - from

/** Returns the total delay after some failures, with exponential backoff. */
const backoffMillis = (firstDelayMillis: number, failures: number): number => firstDelayMillis * (2 ** failures - 1)

/** The first delay of an `.undo` without a `retry` option. */
const defaultUndoDelayMillis = 1000

export class StepRecord {
  private readonly step: Step
  private readonly services: ReadonlyArray<Service>

  /** `path` identifies the run, which executed the step from `since` to `until`. */
  constructor(bank: Bank, path: string, step: Step, since: number, until = Infinity) {
    this.step = step
    this.services = bank.services.filter(({ from, id }) => {
      const frame = framesOf(id).at(-1)
      const isWork = frame?.path === path && frame.step === step.id && !/^(reminder|voucher)/.test(frame.part)
      return isWork && since <= from && from <= until
    })
  }

  /** Returns the requests to pay for one part, or for all. */
  charges(part?: string): ReadonlyArray<Service> {
    return this.services.filter((one) => one.kind === "pay" && partOf(one) === (part ?? partOf(one)))
  }

  /** Counts the charges that failed, or that took longer than an attempt may. */
  failures(part?: string): number {
    return this.charges(part).filter((charge) => this.isFailure(charge)).length
  }

  /** Returns when the part's last charge succeeded, or Infinity if it did not. */
  succeededAt(part: string): number {
    const last = this.charges(part).at(-1)
    return last === undefined || this.isFailure(last) ? Infinity : last.to
  }

  /** Returns when a branch succeeded or used up its attempts, or Infinity if it did neither. */
  settledAt(part: string): number {
    const { each } = this.step
    const last = this.charges(part).filter((charge) => this.isFailure(charge))[each ? retries[each].times : 0]
    return Math.min(this.succeededAt(part), last?.to ?? Infinity)
  }

  /** Returns an upper bound on the requests and delays inside a branch's timeout. */
  branchMillis(part: string): number {
    if (this.step.eachTimeout === "all") return this.attemptsMillis(part) + this.refundMillis
    return sum(this.charges(part).slice(-1).map(durationOf))
  }

  /** Returns an upper bound on the requests and delays inside the state's timeout. */
  get stateMillis(): number {
    const { concurrency, kind, retry, slowJoin, timeout } = this.step
    const lanes = [...new Set(this.charges().map(partOf))].map((part) => this.attemptsMillis(part))
    return sum([
      concurrency || retry ? sum(lanes) : Math.max(0, ...lanes),
      ...this.charges("join").map(durationOf),
      this.refundMillis,
      timeout === "attempt" ? 0 : this.delayMillis(retry, this.failures()),
      kind === "poll" ? this.charges().length * pollPauseMillis : 0,
      slowJoin ? slowJoinMillis : 0
    ])
  }

  private attemptsMillis(part: string): number {
    return sum(this.charges(part).map(durationOf)) + this.delayMillis(this.step.each, this.failures(part))
  }

  private delayMillis(retry: Step["retry"], failures: number): number {
    return retry ? backoffMillis(retries[retry].delay, Math.min(failures, retries[retry].times)) : 0
  }

  private get refundMillis(): number {
    const { undoRetry } = this.step
    const refunds = this.services.filter(({ kind }) => kind === "refund")
    const delayMillis = undoRetry ? retries[undoRetry].delay : defaultUndoDelayMillis
    return sum(refunds.map(durationOf)) + backoffMillis(delayMillis, refunds.filter(({ fails }) => fails).length)
  }

  private isFailure(charge: Service): boolean {
    const { step } = this
    const taskLimit = step.timeout === "attempt" && !hasBranches(step) ? timeoutOf(step) : Infinity
    return charge.fails || durationOf(charge) >= Math.min(taskLimit, branchTimeoutOf(step, partOf(charge)))
  }
}
