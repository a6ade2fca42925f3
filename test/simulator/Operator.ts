/**
 * Performs a scenario's actions (kills, deploys, signals, retries and so on), and records the API's responses for the
 * checks in oracle/.
 */
import { Cause, Effect, Exit } from "effect"
import { Operator as OperatorName } from "sluice/durable"
import type { Auditor, Report } from "./Auditor.ts"
import type { Cluster } from "./Cluster.ts"
import { type Act, needsApproval } from "./life/Life.ts"
import { hasOwnTimeout, isBlockedInFinalWork } from "./oracle/finalWork.ts"
import type { Money } from "./oracle/Money.ts"
import type { Order } from "./oracle/Order.ts"
import type { Business } from "./program/Program.ts"
import { dateOf, deadlineOf, plannedStart } from "./program/route.ts"
import { Durable } from "./program/untyped.ts"
import { byHand, type Payment } from "./world/Bank.ts"
import { endedStatuses, type Network } from "./world/Network.ts"

/** The reason of a run that the operator has resolved. */
export const resolvedByHand = "Refunded by hand"

interface Parts {
  readonly business: Business
  readonly network: Network
  readonly cluster: Cluster
  readonly auditor: Auditor
  readonly money: Money
  readonly orders: ReadonlyArray<Order>
}

type CallOptions = Pick<Act, "local" | "transaction" | "again">

const signals = { tip: "Tip", move: "Move", halt: "Halt" }

const hasEndedWithoutOutcome = ({ status }: Report["run"]): boolean => status === "failed" || status === "cancelled"

export class Operator {
  /** The number of actions in progress. */
  pending = 0
  private readonly parts: Parts
  private messages = 0

  constructor(parts: Parts) {
    this.parts = parts
  }

  spawn(effect: Effect.Effect<unknown>): void {
    const { world } = this.parts.business
    this.pending++
    world.fork(effect).addObserver((exit) => {
      this.pending--
      if (Exit.isFailure(exit)) world.violate("the simulator fails", Cause.pretty(exit.cause))
    })
  }

  /** Starts the order's run. Also checks that a start inside a rolled-back transaction creates no run. */
  open(order: Order): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      const { auditor, business } = this.parts
      const { localStart, startInTransaction } = business.world.life
      if (
        startInTransaction &&
        (yield* this.start(order, { transaction: "rollback" })) === "RolledBack" &&
        (yield* auditor.run(order))
      )
        business.world.violate("start rolled back, and a run exists", order.id)
      const callOptions: CallOptions = startInTransaction
        ? { transaction: "commit" }
        : localStart
          ? { local: true }
          : {}
      let answer = yield* this.start(order, callOptions)
      while (answer === "unknown") answer = yield* Effect.delay(this.start(order, {}), "5 seconds")
      if (answer === "accepted" && !(yield* auditor.run(order)))
        business.world.violate("started, and no run exists", order.id)
      order.isStarted = true
      this.approve(order)
    })
  }

  /** Performs one action. `slot` identifies the worker whose activity triggered the action. */
  act(act: Act, slot = 0): Effect.Effect<unknown> {
    const { business, cluster, network, orders } = this.parts
    const order = orders[act.order ?? 0] ?? orders[0]!
    const callOptions: CallOptions = act.local ? { local: true } : {}
    const steer = (name: "pause" | "undoAgain") =>
      cluster.call(`${name} ${order.id}`, callOptions, (Order) => Durable[name](Order, order.runId))
    if (business.world.isOver.isOpen()) return Effect.void
    business.world.log(`-- ${act.act} ${act.change ?? ""} ${act.of ?? ""}`)
    business.world.isDisturbed ||= ["kill", "stop", "deploy", "cutOff", "outage"].includes(act.act)
    switch (act.act) {
      case "kill":
      case "stop":
        return cluster.replace(act, slot)
      case "deploy":
        return Effect.flatMap(cluster.replace(act, slot), (isDeployed) => (isDeployed ? this.deployed : Effect.void))
      case "cutOff":
        return network.cutOff(cluster.worker(slot))
      case "outage":
        return network.fail(act.down ?? 1000)
      case "slowWrite":
      case "slowAnswer":
      case "lock":
      case "overload":
        network.stalls.begin(act.act, act.down ?? 1000)
        return Effect.void
      case "start":
        // Skip a duplicate start while the first is in progress. It would wait for the first transaction in real time,
        // while virtual time is frozen.
        if (!order.isStarted) return Effect.void
        return Effect.map(this.start(order, callOptions), (answer) => {
          if (answer === "RunIdInUse" && cluster.release.version === 1)
            business.world.violate("the same start is refused", order.id)
        })
      case "tip":
      case "move":
      case "halt":
        return this.send(order, signals[act.act], `${act.act}${++this.messages}`, act)
      case "cancel":
        return this.cancel(order, act)
      case "cancelChild":
        return this.cancelChild(order)
      case "undoChild":
      case "resolveChild":
        return this.repairChild(order, act)
      case "retryNow":
        return this.retryNow(order, callOptions)
      case "terminate":
        return this.terminate(order)
      case "pause":
        return Effect.andThen(steer("pause"), Effect.delay(this.resume(order), "20 seconds"))
      case "undoAgain":
        return steer("undoAgain")
      default:
        return Effect.flatMap(this.parts.auditor.report(order), (report) => {
          if (report === undefined) return Effect.void
          if (act.act === "skipSignal") return this.skipSignal(order, report, callOptions)
          if (act.act === "retry") return this.unblock(order, report, callOptions, act.repeat)
          return act.act === "resolve" ? this.resolve(order, report) : this.moveOrFork(order, report, act)
        })
    }
  }

  resume({ id, runId }: Order): Effect.Effect<unknown> {
    return this.parts.cluster.call(`resume ${id}`, {}, (Order) => Durable.resume(Order, runId))
  }

  private start(order: Order, callOptions: CallOptions) {
    const { business, cluster } = this.parts
    const { callerMutates, runTimeout, startAt, undoTimeout } = business.world.life
    const options = {
      id: order.id,
      timeout: hasOwnTimeout(business.world.life) ? runTimeout : undefined,
      compensationTimeout: undoTimeout && 3000,
      at: startAt && new Date(plannedStart)
    }
    return cluster.call(`start ${order.id}`, callOptions, (Order, release) => {
      const input = {
        path: order.id,
        looped: [],
        fee: 0,
        rows: business.table.all(release),
        ...(release.unit && { price: release.unit }),
        ...(release.field && { currency: "EUR" })
      }
      return Effect.map(business.api.start(Order, input, options), () => {
        if (!callerMutates) return
        input.path = "other"
        for (const row of input.rows) row.account = "other"
      })
    })
  }

  private send(
    order: Order,
    signal: string,
    payload: string,
    { again, local, transaction }: CallOptions
  ): Effect.Effect<void> {
    const { business, cluster } = this.parts
    const { world } = business
    const once = (callOptions: CallOptions) =>
      Effect.gen(function* () {
        const { attempt, runId } = order
        // A deploy that removes a wait state also removes its approval signal.
        if (signal.startsWith("Ok") && cluster.release.steps.every(({ id }) => signal !== `Ok${id}`)) return
        const answer = yield* cluster.call(`signal ${payload} to ${order.id}`, callOptions, (Order, { iban }) =>
          business.api.signal(Order, runId, {
            signal,
            payload: signal === "Move" ? { [iban ? "iban" : "account"]: payload } : payload,
            id: payload
          })
        )
        order.sent.push({ signal, payload, answer, at: world.now, attempt })
      })
    // A signal that expects a reply cannot be sent in a transaction, because the reply would only arrive after the
    // commit.
    const isJoined = transaction && signal === "Tip" && !world.life.tipReply
    const plain: CallOptions = local ? { local } : {}
    if (again && !isJoined) this.spawn(Effect.delay(once(plain), again))
    return isJoined
      ? Effect.andThen(once({ transaction }), again ? Effect.delay(once(plain), again) : Effect.void)
      : once(plain)
  }

  /**
   * Schedules an approval signal for each time that the run enters a wait: early, on time, twice or too late, as the
   * scenario says.
   */
  private approve(order: Order): void {
    const { world } = this.parts.business
    const { approve, steps } = world.life
    for (const step of steps.filter(needsApproval)) {
      const at = approve === "early" ? 0 : approve === "late" ? deadlineOf(step) + 500 : dateOf(step) + 5000
      const loops = steps.filter(({ back, id }) => back !== undefined && id >= step.id).length
      for (let round = 0; round <= loops; round++) {
        const sending = Effect.suspend(() =>
          this.send(order, `Ok${step.id}`, `ok${++this.messages}`, approve === "twice" ? { again: 3000 } : {})
        )
        this.spawn(Effect.andThen(world.sleepUntil(Math.max(at, world.now) + 1000 * round), sending))
      }
    }
  }

  private cancel(order: Order, callOptions: CallOptions): Effect.Effect<void> {
    const { business, cluster } = this.parts
    const { attempt, runId } = order
    return Effect.map(
      cluster.call(`cancel ${order.id}`, callOptions, (Order) => business.api.cancel(Order, runId)),
      (answer) => {
        if (answer === "accepted") attempt.cancelledAt ??= business.world.now
        if (answer === "accepted" || answer === "unknown") attempt.mayBeCancelled = true
      }
    )
  }

  /** Cancels a run without undoing anything. */
  private terminate({ attempt, id, runId }: Order): Effect.Effect<void> {
    const { business, cluster } = this.parts
    return Effect.gen(function* () {
      attempt.mayBeCancelled = true
      const answer = yield* cluster.call(`terminate ${id}`, {}, (Order) =>
        Durable.cancel(Order, runId, { compensate: false })
      )
      if (answer === "accepted" || answer === "unknown") attempt.terminatedAt ??= business.world.now
    })
  }

  private cancelChild(order: Order): Effect.Effect<void> {
    const { auditor, business } = this.parts
    return Effect.gen(function* () {
      const open = (yield* auditor.children(order)).filter(({ run }) => !endedStatuses.has(run.status))
      const { isMended, life } = business.world
      for (const child of isMended ? open.filter(({ run }) => isBlockedInFinalWork(life, run)) : open.slice(-1)) {
        business.world.log(`cancel ${child.run.input?.path}`)
        order.attempt.mayBeCancelled = true
        yield* auditor.ask(child.definition, Effect.ignore(Durable.cancel(child.definition, child.run.id)))
      }
    })
  }

  /** Undoes or resolves a failed child of a failed order. */
  private repairChild(order: Order, { act }: Act): Effect.Effect<void> {
    const { auditor, business, money } = this.parts
    return Effect.gen({ self: this }, function* () {
      const report = yield* auditor.report(order)
      const child = report?.children.find(({ run }) => run.status === "failed")
      if (report?.run.status !== "failed" || child === undefined) return
      const { definition, run } = child
      const call =
        act === "undoChild"
          ? Durable.undoAgain(definition, run.id)
          : Durable.resolve(definition, run.id, resolvedByHand)
      // Another call of the same child has the same path, but undoes its own payments.
      const children = report.children.filter((other) => other === child || other.run.input?.path !== run.input?.path)
      const named = money.named(order, { ...report, children }).filter(({ id }) => id.startsWith(`${run.input?.path}/`))
      const isAccepted = yield* auditor.ask(definition, Effect.isSuccess(call))
      business.world.log(`${act} ${run.id}: ${isAccepted ? "accepted" : "refused"}`)
      if (isAccepted && act === "resolveChild") this.refundByHand(order, named)
    })
  }

  private refundByHand(order: Order, payments: ReadonlyArray<Payment>): void {
    for (const { key } of payments)
      this.parts.business.bank.reverse({ of: order.id, payment: key, key: byHand, isSure: false })
  }

  /**
   * After a deploy, records which existing payments now have a compensation. Runs that are already rolling back are
   * skipped.
   */
  private readonly deployed = Effect.gen({ self: this }, function* () {
    const { auditor, cluster, money, orders } = this.parts
    for (const order of orders) {
      const report = yield* auditor.report(order)
      const goesForward =
        report && [report, ...report.children].every(({ run }) => ["running", "waiting", "done"].includes(run.status))
      if (goesForward) money.deployed(order, cluster.release)
    }
  })

  /** Calls `Durable.resolve`, and manually refunds the payments that the run failed to undo. */
  private resolve(order: Order, report: Report): Effect.Effect<unknown> {
    const { cluster, money } = this.parts
    return Effect.map(
      cluster.call(`resolve ${order.id}`, {}, (Order) => Durable.resolve(Order, order.runId, resolvedByHand)),
      (answer) => {
        if (answer === "accepted" || answer === "unknown") this.refundByHand(order, money.named(order, report))
      }
    )
  }

  /** Retries the order, which must also continue its blocked descendants. Retrying a run that has ended must be rejected. */
  private unblock(order: Order, report: Report, callOptions: CallOptions, repeat = false): Effect.Effect<void> {
    const { business, cluster, money } = this.parts
    return Effect.gen(function* () {
      business.world.freshStarts++
      order.mayReplaceChildren ||= repeat
      if (repeat) money.mayReplace(order, report.children.map(({ run }) => run).filter(hasEndedWithoutOutcome))
      const answer = yield* cluster.call(`retry ${order.id}`, callOptions, (Order) =>
        Durable.retry(Order, order.runId, { repeat })
      )
      if (answer === "accepted" && endedStatuses.has(report.run.status))
        business.world.violate("ended, and retried", order.id)
    })
  }

  /** Ends the delays of the order and its children. The oracles are told nothing, because this excuses nothing. */
  private retryNow(order: Order, callOptions: CallOptions): Effect.Effect<void> {
    const { auditor, business, cluster } = this.parts
    return Effect.gen(function* () {
      yield* cluster.call(`retry ${order.id} now`, callOptions, (Order) =>
        Durable.retry(Order, order.runId, { now: true })
      )
      for (const { definition, run } of yield* auditor.children(order)) {
        const retrying = Effect.isSuccess(Durable.retry(definition, run.id, { now: true }))
        if (yield* auditor.ask(definition, retrying)) business.world.log(`retry ${run.input?.path} now: accepted`)
      }
    })
  }

  /** If the handler of a `Tip` signal blocked the run, skips that signal. Otherwise retries the run. */
  private skipSignal(order: Order, report: Report, callOptions: CallOptions): Effect.Effect<void> {
    const { business, cluster } = this.parts
    const { reason = "", status } = report.run
    if (status !== "blocked" || !reason.includes("at signal 'Tip'")) return this.unblock(order, report, callOptions)
    const tip = business.diary.lastTips.get(order.id)!
    business.world.freshStarts++
    return Effect.map(
      cluster.call(`skip ${tip} of ${order.id}`, callOptions, (Order) =>
        Durable.retry(Order, order.runId, { skipSignal: true })
      ),
      (answer) => {
        if (answer === "accepted" || answer === "unknown") business.diary.skippedTips.set(tip, answer === "accepted")
      }
    )
  }

  /** Takes a run back to an earlier step, or forks it. Only an open run may allow the first, and an ended one the second. */
  private moveOrFork(order: Order, report: Report, { act, local, repeat }: Act): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      const { auditor, business, cluster, money } = this.parts
      const { payload, seq, state, status } = report.run
      const before = Math.max(0, seq - 1)
      if (act === "retryFrom" && !state?.startsWith("S")) return
      const options = { ...(act === "retryFrom" ? { from: { [state!]: payload } } : { visit: before }), repeat }
      const runId = act === "fork" ? `${order.runId}-fork` : order.runId
      const [inForce, since] = [money.inForce(order), business.world.now]
      // The API names no state if the deployed version cannot read an ended run's payload.
      const current = state ?? business.runs.find(order.runId)?.position.place
      const actions = yield* auditor.actions(runId)
      business.world.forget()
      const answer = yield* cluster.call(`${act} ${order.id}`, local ? { local } : {}, (Order) =>
        // The journal only records actions by a named operator. If the response is lost, that record shows whether the
        // call took effect.
        Effect.provideService(
          act === "fork"
            ? Durable.fork(Order, order.runId, { from: before, id: runId, repeat })
            : Durable.retry(Order, runId, options),
          OperatorName,
          "operator"
        )
      )
      if (answer === "unknown" ? (yield* auditor.actions(runId)) === actions : answer !== "accepted") return
      if (act !== "fork" && endedStatuses.has(status)) business.world.violate("ended, and retried", order.id)
      if (act === "fork" && !endedStatuses.has((yield* auditor.run(order))?.status ?? "done"))
        business.world.violate("forked before its end", order.id)
      order.runId = runId
      order.attempts.push({ since })
      money.moved(order, inForce, since)
      money.forbidRepeats(order, repeat ? [] : inForce, current)
      this.approve(order)
    })
  }
}
