/**
 * Checks that a slow journal never turns work that ended in time into a failure. The balance cannot show this, because
 * a charge that wrongly times out is refunded.
 *
 * - A `.timeout` must be earned: the requests and delays inside it must have filled the limit.
 * - A retry must follow a request that failed or was too slow. This finds the timeouts that a retry hides.
 * - A date, `within` and `.after` count the journal's time, but an answer that came before them must count too.
 *
 * `Customers` checks the limits around children.
 */
import { allSteps, callsChild, hasBranches, isRace, type Step } from "../life/Life.ts"
import { framesOf } from "../program/businessIds.ts"
import { hasPhaseDeadline } from "../program/phases.ts"
import type { Release } from "../program/releases.ts"
import { partsOf } from "../program/Table.ts"
import { branchTimeoutOf, giveUpMillis, timeLimitOf, timeoutOf } from "../program/timeLimits.ts"
import type { Context } from "../program/untyped.ts"
import { type Bank, isTroubled, type Service } from "../world/Bank.ts"
import type { Excuse } from "../world/Cases.ts"
import type { Network } from "../world/Network.ts"
import type { StoredRun, StoredRuns } from "../world/StoredRuns.ts"
import type { World } from "../world/World.ts"
import { decisionTime } from "./decisionTime.ts"
import { StepRecord } from "./StepRecord.ts"
import { whyTimerEndsRace } from "./slowLosers.ts"
import { warnedLimit } from "./warnings.ts"

/** The step that a run is executing. */
interface Execution {
  readonly run: StoredRun
  readonly step: Step
  readonly record: StepRecord
}

const timeoutMessage =
  /(?:State|Join|Branch)Timeout: .*?tate '(?<id>[^_']+)_*'(?:: branch 'p?(?<part>\d)')? took longer/

/** Allows for the short waits that the bank does not see, such as a delaying guard or a commit of `Durable.once`. */
const toleranceMillis = 1000

export class Timeouts {
  /** Each attempt at a payment that was not the first. */
  readonly retries: Array<{ readonly id: string; readonly at: number }> = []
  private readonly world: World
  private readonly network: Network
  private readonly runs: StoredRuns
  private readonly bank: Bank
  private readonly currentRelease: () => Release
  private readonly awaitingWarnings: Array<Omit<Execution, "record"> & Record<"cases" | "law", string>> = []

  constructor(world: World, network: Network, runs: StoredRuns, bank: Bank, currentRelease: () => Release) {
    this.world = world
    this.network = network
    this.runs = runs
    this.bank = bank
    this.currentRelease = currentRelease
    network.observers.push({
      changed: ({ run, standing }) => {
        if (standing?.status === "blocked") this.judgeFailure(runs.get(run)?.id ?? "", standing.reason ?? "")
      }
    })
  }

  /** Judges a failure that reached a catch or a join, or blocked the run, if it is a timeout. */
  judgeFailure(runId: string, message: string): void {
    const { id = "", part } = timeoutMessage.exec(message)?.groups ?? {}
    const execution = this.executionOf(runId, id)
    if (execution === undefined) return
    if (callsChild(execution.step, part ?? ""))
      this.world.cases.admit("Timeouts, earned", "the timeout is around a child")
    else if (part === undefined) this.judgeStateTimeout(execution)
    else this.judgeBranchTimeout(execution, part)
  }

  judgeAttempt({ attempt, run }: Context, id: string): void {
    const { part, step: stepId } = framesOf(id).at(-1)!
    const execution = attempt > 1 ? this.executionOf(run.id, stepId) : undefined
    if (execution === undefined) return
    const { record, step } = execution
    this.retries.push({ id, at: this.world.now })
    const repeatsState = step.retry !== undefined || step.guard !== undefined
    const isTimed = repeatsState && step.timeout === "attempt"
    const isEarned =
      record.failures(repeatsState ? undefined : part) >= attempt - 1 ||
      (isTimed && record.stateMillis + toleranceMillis >= timeoutOf(step))
    this.judge("retries", "a retry was not earned", execution, isEarned, [
      step.guard === "hedge" && "a hedge needs no failure",
      step.guardedBy === "breaker" && this.hasTroubledBank(step) && "a breaker may have rejected the attempt",
      step.eachTimeout === "date" && record.charges(part).length < attempt - 1 && "a date passed before the request",
      repeatsState && step.child && "a child may have failed the state",
      isTimed && this.whyUnseenWait(execution),
      // A single request is never parked, and gets its whole timeout again after a restart.
      ((isTimed && step.kind !== undefined) || step.eachTimeout === "date") && whyUnloaded(execution)
    ])
  }

  /** Judges a timer that ends the state's work. */
  judgeTimer(runId: string, stepId: string): void {
    const execution = this.executionOf(runId, stepId)
    if (execution === undefined || execution.step.child) return
    const { life } = this.world
    const hasDate = hasPhaseDeadline(life, execution.step)
    if (hasDate && this.world.now < life.phases!) this.world.violate("a phase's deadline came early", runId)
    const { record, run, step } = execution
    const hasTimedOut =
      (step.timeout === "all" || step.timeout === "long") &&
      !hasBranches(step) &&
      record
        .charges()
        .slice(-1)
        .some(({ from, to }) => to - from >= timeoutOf(step))
    const limitMillis = hasDate ? life.phases! - run.enteredAt : giveUpMillis
    this.judgeDeadline(
      execution,
      limitMillis,
      (hasTimedOut && "the state's timeout had discarded the answer") ||
        whyTimerEndsRace(this.bank, run, step, run.enteredAt, run.enteredAt + limitMillis) ||
        // A slow journal postpones the timer, and the losers' undos too.
        whyTimerEndsRace(this.bank, run, step, run.enteredAt, this.world.now)
    )
  }

  /** Judges the branches that a join with `within` has left out. */
  judgeJoin(runId: string, stepId: string, paid: ReadonlyArray<string>): void {
    const execution = this.executionOf(runId, stepId)
    if (execution?.step.join !== "within") return
    const { record, run, step } = execution
    if (decisionTime(step, (part) => (paid.includes(part) ? 0 : Infinity)) === 0) return
    for (const part of partsOf(step))
      if (!paid.includes(part) && !callsChild(step, part))
        this.judgeAnswer(execution, record.succeededAt(part), run.enteredAt + timeLimitOf(step, part))
  }

  /** Judges the cases that only a warning can excuse. Call it when the runs are idle, because warnings may come late. */
  judgeWarnings(): void {
    const { world } = this
    for (const { cases, law, run, step } of this.awaitingWarnings.splice(0)) {
      const limit = warnedLimit(world, run.id, "longStall")
      world.cases.admit(`Timeouts, ${cases}`, limit)
      world.violateUnlessLimit(limit, law, `${run.path}/${step.id}`)
    }
  }

  private judgeBranchTimeout(execution: Execution, part: string): void {
    const { record, run, step } = execution
    const limitMillis = branchTimeoutOf(step, part)
    if (step.eachTimeout === "date") this.judgeAnswer(execution, record.succeededAt(part), run.enteredAt + limitMillis)
    else
      this.judgeEarned(execution, record.branchMillis(part), limitMillis, [
        step.eachTimeout === "all" && (this.whyUnseenWait(execution) || whyUnloaded(execution))
      ])
  }

  private judgeStateTimeout(execution: Execution): void {
    const { record, step } = execution
    // A slow loser earns the timeout of a race, but that must not discard a punctual winner.
    if (step.timeout === "date" || (isRace(step) && !step.retry)) this.judgeDeadline(execution, timeoutOf(step))
    if (step.timeout !== "date")
      this.judgeEarned(execution, record.stateMillis, timeoutOf(step), [
        this.whyUnseenWait(execution),
        !this.hasEarlierDeadlines(execution) && whyUnloaded(execution)
      ])
  }

  private judgeEarned(
    execution: Execution,
    workMillis: number,
    limitMillis: number,
    excuses: ReadonlyArray<Excuse>
  ): void {
    this.judge("earned", "a timeout was not earned", execution, workMillis + toleranceMillis >= limitMillis, excuses)
  }

  /** A limit starts no sooner than its state, so an answer before `enteredAt + limitMillis` was certainly in time. */
  private judgeDeadline(execution: Execution, limitMillis: number, excuse?: Excuse): void {
    const { record, run, step } = execution
    const hasMoreWork = step.kind === "poll" || step.slowJoin || step.joinPays
    const answeredAt = hasMoreWork ? Infinity : decisionTime(step, (part) => record.succeededAt(part))
    this.judgeAnswer(execution, answeredAt, run.enteredAt + limitMillis, excuse)
  }

  private judgeAnswer(execution: Execution, answeredAt: number, deadline: number, excuse?: Excuse): void {
    const { step } = execution
    this.judge("deadlines", "a punctual answer does not count", execution, answeredAt + 100 >= deadline, [
      excuse,
      step.refused && "the result is invalid",
      step.kind === "once" &&
        answeredAt + 100 + this.network.delayWithin(answeredAt, deadline) >= deadline &&
        "the journal kept `Durable.once` from committing",
      whyUnloaded(execution)
    ])
  }

  private judge(
    cases: string,
    law: string,
    { run, step }: Execution,
    holds: boolean,
    excuses: ReadonlyArray<Excuse>
  ): void {
    const excuse = !holds && excuses.find(Boolean)
    if (holds || excuse) return void this.world.cases.admit(`Timeouts, ${cases}`, excuse)
    this.world.log(`a warning is due, because ${law}`)
    this.awaitingWarnings.push({ cases, law, run, step })
  }

  /** Returns what the work inside a timeout may have waited for, apart from its own requests and delays. */
  private whyUnseenWait({ run, step }: Execution): Excuse {
    const hasGuardInside = hasBranches(step) || step.timeout !== "attempt"
    const isGuardBusy =
      step.sharedRate || step.guardedBy === "limiter" || (step.guardedBy && this.hasTroubledBank(step))
    if (hasGuardInside && isGuardBusy) return "the timeout includes the wait for a guard"
    const isBooking = ({ id, to }: Service) => {
      const frame = framesOf(id).at(-1)
      return to > run.enteredAt && frame?.path !== run.path && this.step(frame?.step)?.kind === "once"
    }
    return step.kind === "once" && this.bank.services.some(isBooking) && "another run used the application's database"
  }

  /** Whether the bank was slow or failed in this step, for any of the runs that share the step's guard. */
  private hasTroubledBank(step: Step): boolean {
    return this.bank.services.some((one) => isTroubled(one) && one.id.includes(`/${step.id}:`))
  }

  /** Whether every branch had begun and stored a deadline before the join's, so that downtime cannot fail the join. */
  private hasEarlierDeadlines({ record, run, step }: Execution): boolean {
    const endsInTime = (part: string) =>
      (record.charges(part)[0]?.from ?? Infinity) + branchTimeoutOf(step, part) < run.enteredAt + timeoutOf(step)
    return (
      step.join === "allSettled" &&
      step.eachTimeout === "all" &&
      step.undo === true &&
      this.world.forgottenUntil < run.enteredAt &&
      partsOf(step).every(endsInTime)
    )
  }

  private executionOf(runId: string, stepId: string): Execution | undefined {
    const [run, step] = [this.runs.find(runId), this.step(stepId)]
    return run && step && { run, step, record: new StepRecord(this.bank, run.path, step, run.enteredAt) }
  }

  private step(id: string | undefined): Step | undefined {
    return allSteps(this.currentRelease().steps).find((step) => step.id === id)
  }
}

/** If a process crashed before the run's first write, only its requests show that it had executed the run. */
const whyUnloaded = ({ record, run }: Execution): Excuse =>
  (run.reloadTimes.some((at) => at > run.enteredAt) ||
    record.charges().some(({ from }) => from < (run.loaded?.at ?? 0))) &&
  "the run was parked or recovered in this step"
