/** Runs one scenario, and checks all invariants each time its runs become idle. */
import { Cause, Effect, Exit } from "effect"
import { Auditor, type Report } from "./Auditor.ts"
import { Caller } from "./Caller.ts"
import { Cluster } from "./Cluster.ts"
import { type Act, allSteps, type Life, type Moment } from "./life/Life.ts"
import { Operator, resolvedByHand } from "./Operator.ts"
import { judgeCancelled, judgeFailedReminder, judgeFailure, judgeRetried } from "./oracle/blocks.ts"
import { Customers } from "./oracle/Customers.ts"
import { judgeCalls } from "./oracle/calls.ts"
import { judgeChildren, judgeTimedOutChild } from "./oracle/children.ts"
import { judgeDeadline } from "./oracle/deadlines.ts"
import { awaitsBlockedFinalWork, isBlockedInFinalWork, judgeRollback } from "./oracle/finalWork.ts"
import { judgeLimits } from "./oracle/limits.ts"
import { judgeList } from "./oracle/lists.ts"
import { Money } from "./oracle/Money.ts"
import { judgeMessages } from "./oracle/messages.ts"
import { Order } from "./oracle/Order.ts"
import { Overtaking } from "./oracle/Overtaking.ts"
import { Pauses } from "./oracle/Pauses.ts"
import { judgeProgress, lacksSlot, timesTooSlow, whyBlocked } from "./oracle/progress.ts"
import { judgeRates } from "./oracle/rates.ts"
import { judgeRecharges } from "./oracle/recharges.ts"
import { Stops } from "./oracle/Stops.ts"
import { judgeStoredUndos } from "./oracle/storedUndos.ts"
import { judgeStream } from "./oracle/stream.ts"
import { Timeouts } from "./oracle/Timeouts.ts"
import { judgeTicks } from "./oracle/ticks.ts"
import { Unloading } from "./oracle/Unloading.ts"
import { Post } from "./Post.ts"
import { ticks } from "./program/billing.ts"
import { Diary } from "./program/Diary.ts"
import { timeoutsOf } from "./program/definitions.ts"
import type { Business } from "./program/Program.ts"
import type { Release } from "./program/releases.ts"
import { Table } from "./program/Table.ts"
import { Durable } from "./program/untyped.ts"
import { withoutJournal } from "./program/withoutJournal.ts"
import { Bank } from "./world/Bank.ts"
import { Books } from "./world/Books.ts"
import type { CaseCounts } from "./world/Cases.ts"
import { endedStatuses, Network } from "./world/Network.ts"
import { StoredRuns } from "./world/StoredRuns.ts"
import type { Storages } from "./world/storages.ts"
import { type Process, type Violation, World } from "./world/World.ts"

export interface Outcome {
  readonly violation: Violation | undefined
  /** The reasons of all blocked orders, collected each time the runs became idle. */
  readonly blocks: ReadonlyArray<string>
  readonly payments: number
  /**
   * Each payment with its account and whether it was refunded, then each order's final status.
   */
  readonly ledger: ReadonlyArray<string>
  readonly cases: CaseCounts
  readonly trace: ReadonlyArray<string>
}

const pollIntervalMillis = 16_000

/**
 * An open run counts as idle after this long without a new trace line. No date in a scenario is further away than this.
 */
const idleAfterMillis = 320_000

/** Runs that are still busy after this long are assumed never to end. */
const maxBusyMillis = 3_600_000

/** Runs whose steps this many calls of `Durable.work` have cut off are assumed never to end. */
const maxCutOffCalls = 20

/** After this many scheduler turns without virtual time advancing, the fibers are assumed to be in a busy loop. */
const maxTurns = 5000

/**
 * How often the operator repeats a final action per order. One retry may not be enough, because a later step can fail
 * too.
 */
const maxRounds = 4

const outcomeOf = (world: World, { payments }: Bank, idleReports: ReadonlyArray<ReadonlyArray<Report>>): Outcome => {
  const last = idleReports.at(-1) ?? []
  return {
    violation: world.violation,
    blocks: idleReports.flat().flatMap((report) => whyBlocked(report) ?? []),
    payments: payments.length,
    ledger: [
      ...payments.map(
        ({ account, id, refundedBy }) => `${id} to ${account} is ${refundedBy === undefined ? "paid" : "refunded"}`
      ),
      ...last.map(({ run }) => `${run.id} is ${endedStatuses.has(run.status) ? run.status : "open"}`)
    ],
    cases: world.cases.counts,
    trace: [...world.trace]
  }
}

interface PlayOptions {
  /** Fixes the workflows' names, so that the journal's contents do not depend on what was played before. */
  readonly suffix?: number
}

export const simulate = async (life: Life, storages: Storages, { suffix }: PlayOptions = {}): Promise<Outcome> => {
  const world = new World(life, suffix)
  const bank = new Bank(world)
  const network = new Network(world, await Effect.runPromise(storages(life)))
  const runs = new StoredRuns(world, network)
  const business: Business = {
    world,
    bank,
    books: new Books(bank),
    table: new Table(life),
    diary: new Diary(),
    runs,
    stops: new Stops(world, network, runs),
    pauses: new Pauses(world, network, runs, bank),
    overtaking: new Overtaking(world),
    unloading: new Unloading(world, network, runs),
    timeouts: new Timeouts(world, network, runs, bank, (): Release => cluster.release),
    api: life.noJournal ? withoutJournal() : Durable
  }
  const cluster = new Cluster(business, network)
  const auditor = new Auditor(business, cluster, network)
  const orders = Array.from({ length: life.orders ?? 1 }, (_, index) => new Order(`o-${index + 1}`))
  const money = new Money(business, () => cluster.release, orders)
  const customers = new Customers(business, network, money)
  const operator = new Operator({ business, network, cluster, auditor, money, orders })
  const post = life.letters && new Post(world, network)
  const caller = cluster.line && new Caller(cluster.line.definition, { business, network, cluster, auditor, operator })
  /** The reports from each time the runs became idle. */
  const idleReports: Array<ReadonlyArray<Report>> = []

  const counts = new Map<string, number>()
  world.time.hasPromises = allSteps(life.steps).some(({ async }) => async)
  world.onMoment = (moment: Moment, step: string, by?: Process) => {
    const count = (counts.get(moment + step) ?? 0) + 1
    counts.set(moment + step, count)
    for (const event of life.events ?? []) {
      if (event.step !== step || (event.on ?? "begin") !== moment || (event.nth ?? 1) !== count) continue
      if (post) operator.spawn(post.round)
      const act = () => operator.act(event, by?.slot)
      operator.spawn(event.after ? Effect.delay(Effect.suspend(act), event.after) : act())
    }
  }

  const hasBulkhead = allSteps(life.steps).some(({ guardedBy }) => guardedBy === "bulkhead")
  const waitUntilIdle = Effect.gen(function* () {
    const countSteps = () => new Set(business.diary.decisions.map(({ visit }) => visit)).size
    let maxTooSlow = maxCutOffCalls + timesTooSlow(world)
    for (
      let [quiet, until] = [0, world.now + maxBusyMillis];
      quiet < idleAfterMillis && world.now < until && timesTooSlow(world) < maxTooSlow;
    ) {
      const { length } = world.trace
      const steps = countSteps()
      const { kills } = world
      yield* Effect.sleep(pollIntervalMillis)
      // Each call cuts off a parent that waits for a bulkhead, although its children make progress.
      const hasProgressed = hasBulkhead && countSteps() > steps
      // After a crash, a whole new grace period passes before an undo, and each call during that period is cut off.
      if (hasProgressed || world.kills > kills) maxTooSlow = maxCutOffCalls + timesTooSlow(world)
      quiet =
        operator.pending === 0 && !network.isStalled && world.trace.length === length ? quiet + pollIntervalMillis : 0
      if (quiet < 2 * pollIntervalMillis || (life.job && world.now < ticks.at(-1)! + 4 * pollIntervalMillis)) continue
      const runs = yield* Effect.forEach(orders, (order) => auditor.run(order))
      for (const [index, run] of runs.entries()) if (run?.status === "paused") yield* operator.resume(orders[index]!)
      if (runs.every((run) => run === undefined || run.status === "blocked" || endedStatuses.has(run.status))) return
    }
  })

  const judge = Effect.gen(function* () {
    business.timeouts.judgeWarnings()
    const reports = yield* Effect.forEach(orders, (order) => auditor.report(order))
    const all = reports.filter((report) => report !== undefined)
    for (const [index, report] of reports.entries()) {
      if (report === undefined) continue
      const order = orders[index]!
      for (const { run, toUndo } of [report, ...report.children])
        world.log(
          `== ${run.input?.path ?? run.id} is ${run.status} in ${run.state}, to undo ${JSON.stringify(toUndo)} ${run.reason ?? ""}`
        )
      const isSettled =
        report.run.status === "done" || (endedStatuses.has(report.run.status) && report.toUndo.length === 0)
      if (isSettled && !order.isMoved) customers.judge(order)
      money.judge(order, report)
      judgeMessages(business, cluster.release, order, report.run, !lacksSlot(world, report, all))
      judgeList(business, cluster.release, order, report.run)
      if (!life.noJournal && !order.isMoved) judgeRecharges(business, order)
      judgeCalls(business, order, report)
      judgeChildren(business, order)
      judgeProgress(world, order, report, all)
      if (!life.noJournal) judgeFailure(world, order, report)
      // A fork's history lacks the undos of the run that it was forked from.
      if (!life.noJournal && order.runId === order.id) judgeStoredUndos(business, order, yield* auditor.history(report))
    }
    for (const run of runs.all) judgeRollback(world, run)
    judgeLimits(business, orders)
    judgeRates(business, network)
    for (const [workflow, timeoutMillis] of timeoutsOf(world))
      for (const run of yield* auditor.storedRuns(workflow)) {
        if (!awaitsBlockedFinalWork(life, runs, run.id)) judgeDeadline(world, runs, run, timeoutMillis)
        judgeTimedOutChild(business, run)
      }
    if (!life.noJournal && life.faults?.some(({ by }) => by === "reminder"))
      for (const run of yield* auditor.storedRuns(`Order${world.suffix}`)) judgeFailedReminder(world, run)
    if (life.stream) for (const { run } of all) judgeStream(business, run, yield* auditor.stream(run))
    idleReports.push(all)
  })

  /** Repeats an operator action on every order that still needs it, and returns the latest reports. */
  const repeatAction = Effect.fnUntraced(function* (act: Act["act"], needs: (report: Report) => boolean) {
    for (let round = 0; round < maxRounds * orders.length && idleReports.at(-1)!.some(needs); round++) {
      for (const [order, report] of idleReports.at(-1)!.entries())
        if (needs(report)) yield* operator.act({ act, order })
      yield* Effect.andThen(waitUntilIdle, judge)
    }
    return idleReports.at(-1)!
  })

  /**
   * Lets the bank recover, and ends all runs by retrying or cancelling them. `undoAgain` is used only after a failed
   * rollback.
   */
  const settle = Effect.gen(function* () {
    world.isMended = true
    yield* Effect.andThen(waitUntilIdle, judge)
    if (life.retriesAtEnd)
      for (const report of yield* repeatAction("retry", (one) => whyBlocked(one) !== undefined))
        judgeRetried(world, report)
    yield* repeatAction("cancel", ({ run }) => !endedStatuses.has(run.status))
    // A parent's cancellation waits for a child that is blocked in final work, or fails if its undos have a timeout.
    // An operator may have resolved that failure since.
    const cancelled = yield* repeatAction(
      "cancelChild",
      ({ children, run }) =>
        (run.status === "failed" || run.reason === resolvedByHand || !endedStatuses.has(run.status)) &&
        children.some((child) => isBlockedInFinalWork(life, child.run))
    )
    const wasEnded = new Set(cancelled.flatMap(({ run }) => (endedStatuses.has(run.status) ? run.id : [])))
    const owes = ({ run, toUndo }: Report) => run.status === "failed" && toUndo.length > 0
    yield* repeatAction("undoAgain", owes)
    // A crash during that undo can block the order as a poison run.
    const isPoisoned = ({ run }: Report) => life.poison === true && run.status === "blocked" && wasEnded.has(run.id)
    for (const [index, report] of (yield* repeatAction("retry", isPoisoned)).entries()) {
      judgeCancelled(world, report)
      money.judgeSettled(orders[index]!, report)
    }
  })

  const story = Effect.gen(function* () {
    yield* cluster.start
    if (post) operator.spawn(post.round)
    if (caller) operator.spawn(caller.sendBursts)
    // Starts only race for a worker's slots if they overlap.
    const concurrency = life.slots && life.limit === undefined ? "unbounded" : 1
    yield* Effect.forEach(orders, (order) => Effect.delay(operator.open(order), 100), { concurrency })
    world.onMoment("begin", "start")
    yield* Effect.andThen(waitUntilIdle, judge)
    for (const act of life.acts ?? []) {
      world.isMended ||= !act.stillDown
      yield* operator.act(act)
      yield* Effect.andThen(waitUntilIdle, judge)
    }
    if (!life.noJournal) yield* settle
    business.pauses.count()
    if (post) yield* post.judge
    if (caller) yield* caller.judge
    yield* cluster.end
    const job = yield* auditor.job
    if (job !== undefined) judgeTicks(business, job)
  })

  const exit = await world.time.run(Effect.raceFirst(Effect.timeout(story, "1 day"), world.isOver.await), maxTurns)
  if (exit === undefined) world.violate("spins", "no time passes")
  else if (Exit.isFailure(exit)) world.violate("the simulator fails", Cause.pretty(exit.cause))
  const outcome = outcomeOf(world, bank, idleReports)
  world.isOver.openUnsafe()
  await world.time.run(cluster.end)
  business.books.close()
  return outcome
}
