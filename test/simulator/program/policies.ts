/** Wraps a state's work in its policies, and builds the signal handlers that all states of the order share. */
import { Effect } from "effect"
import { allSteps, hasBranches, needsApproval } from "../life/Life.ts"
import { judgePhaseDeadline, judgeRunningTimer } from "../oracle/runningTimers.ts"
import { enter } from "../world/Books.ts"
import { visitOf } from "./businessIds.ts"
import { guarded } from "./guards.ts"
import { type Program, retries, undoOptionsOf, visitIn } from "./Program.ts"
import { hasPhaseCatch, hasPhaseDeadline, type Phase } from "./phases.ts"
import { dateOf } from "./route.ts"
import { refuse, type State } from "./State.ts"
import { sharedRate } from "./sharedRate.ts"
import { giveUpMillis, overallMillis, timeoutOf } from "./timeLimits.ts"
import { type Context, Durable, type Handler, type Move } from "./untyped.ts"

type Work = Effect.Effect<unknown, unknown>

const guards = {
  delay: (work: Work) => Effect.delay(work, 500),
  hedge: (work: Work) => Effect.race(work, Effect.delay(work, 150)),
  again: (work: Work) => Effect.retry(work, { times: 1 })
}

const withUndo = ({ program, step }: State, handler: Handler): Handler => {
  if (!step.undo || step.child || hasBranches(step)) return handler
  const of = (context: Context) => (step.receipt ? `${visitIn(context, step)}/` : `${context.input.path}/${step.id}:`)
  const credit = (context: Context) =>
    Effect.andThen(
      program.business.bank.simulateLatency(`${of(context)}/x`, "refund"),
      enter({
        credit: { of: of(context), payment: context.run.workKey, key: context.run.idempotencyKey, isSure: true }
      })
    )
  const undo =
    step.kind === "once" && step.undoOnce
      ? Durable.once(credit)
      : program.refund(step, of, ({ payload }) => payload?.receipt)
  return handler.undo(undo, undoOptionsOf(step))
}

/** Pays a voucher or a reminder. Neither has a compensation, and each must be paid at most once. */
const send = ({ program, step }: State, context: Context, part: string) =>
  program.pay({
    id: `${visitIn(context, step)}/${part}`,
    key: part === "voucher" ? context.run.idempotencyKey : `${context.run.idempotencyKey}/${part}`,
    runId: context.run.id,
    followsUndo: part === "voucher" && allSteps([step]).some(({ undo }) => undo),
    account: part
  })

const catchOf = (state: State) => {
  const { program, step } = state
  return program.function(step, function* (context) {
    program.business.unloading.recordCatch(context, visitIn(context, step))
    program.reportFailure(context, context.error)
    if (step.voucher) yield send(state, context, "voucher")
    return step.catch === "next" ? state.transition(context, "caught", []) : refuse(context)
  })
}

const giveUpOf = (state: State) =>
  // biome-ignore lint/correctness/useYield: a body is a generator, even if it sends no request.
  state.program.function({}, function* (context) {
    const { program, step } = state
    if (hasPhaseDeadline(program.business.world.life, step))
      judgePhaseDeadline(program.business, step, visitIn(context, step))
    return state.giveUp(context)
  })

/** Returns the policy of a phase. Its functions call those that the current state would have without phases. */
export const policyOfPhase = (program: Program, { name }: Phase, states: ReadonlyArray<State>) => {
  const inState = (functionOf: typeof catchOf) => (context: Context) =>
    functionOf(states.find((state) => state.name === context.state)!)(context)
  const policies = {
    Caught: (step: Handler) => step.catch(inState(catchOf)),
    Timed: (step: Handler) => step.after(() => new Date(program.business.world.life.phases!), inState(giveUpOf)),
    Open: (step: Handler) => step.on(sharedSignals(program))
  }
  return policies[name]
}

export const withPolicies = (state: State, work: Handler): Handler => {
  const { program, step } = state
  const { life } = program.business.world
  const isLimited = !needsApproval(step)

  // `implement` rejects a constant timer that outlasts the run's timeout.
  const timer = (millis: number) => (millis < (life.runTimeout ?? Infinity) ? millis : () => millis)

  let handler = step.undoFirst ? withUndo(state, work) : work
  if (step.timeout === "attempt" && isLimited) handler = handler.timeout(timeoutOf(step))
  if (step.sharedRate && !hasBranches(step)) handler = handler.guard(sharedRate(program))
  if (!hasBranches(step)) handler = guarded(step, handler)
  if (step.guard && isLimited) handler = handler.guard(guards[step.guard])
  if (step.retry) handler = handler.retry(retries[step.retry])
  if (step.timeout && step.timeout !== "attempt" && isLimited)
    handler = handler.timeout(program.limit(step.timeout, timeoutOf(step)))
  if (!step.undoFirst) handler = withUndo(state, handler)
  if (step.catch && !hasPhaseCatch(life, step)) handler = handler.catch(catchOf(state))
  if (step.giveUp && !hasPhaseDeadline(life, step))
    handler = handler.after(timer(giveUpMillis), giveUpOf(state), { name: "giveUp" })
  const reminding = (part: string) =>
    program.function(step, function* (context) {
      program.business.stops.onReminder(context.run.id)
      yield send(state, context, part)
      return context.stay()
    })
  if (step.overall) {
    const { diary, world } = program.business
    const idOf = ({ payload }: Context) => visitOf(payload.path, step.id, [])
    const limit = (context: Context) => {
      // A signal can start the timer during the delay before a step with a date. A duration counts from its end.
      const dueAt = Math.max(world.now, step.date ? dateOf(step) : 0) + overallMillis
      diary.overallTimers.set(idOf(context), dueAt)
      return step.overallDate ? new Date(dueAt) : overallMillis
    }
    const onTime = program.function({}, function* (context) {
      judgeRunningTimer(program.business, step, visitIn(context, step), idOf(context))
      if (step.overall === "refuse") return state.lapse(context)
      yield send(state, context, "reminder3")
      return context.stay()
    })
    handler = handler.remind("reminder3", limit, onTime, { since: "first" })
  }
  if (step.moreTimers) handler = handler.remind("reminder2", timer(6000), reminding("reminder2"))
  if (!step.remind || step.fewerTimers) return handler
  return handler.remind("reminder", timer(step.laterTimer ? 4000 : 2000), reminding("reminder"))
}

/**
 * `Tip` makes a payment and records it in the store, `Move` changes the account for later payments, and `Halt` rolls
 * the order back.
 */
export const sharedSignals = (program: Program) => {
  const { diary, world } = program.business
  return {
    Tip: program.function({}, function* ({ payload, run, signal, stay, store }) {
      if (diary.skippedTips.get(signal)) world.violate("signal skipped, and handled again", signal)
      diary.lastTips.set(payload.path, signal)
      yield program.pay({ id: `${payload.path}/tip:/${signal}`, key: run.idempotencyKey, account: "tips" })
      yield store.update("tips", (tips) => [...tips, signal])
      const { stamp = false, unit = 1 } = program.release
      yield store.append("coins", { tip: signal, worth: unit, isStamped: stamp, ...(stamp && { stamp: "stamp" }) })
      return world.life.tipReply ? stay("ok") : stay()
    }),
    Move: ({ signal, stay, store }: Omit<Context, "signal"> & { readonly signal: Move }) => {
      const account = program.release.iban ? signal.iban : signal.account
      if (account === undefined) world.violate("signal not converted", JSON.stringify(signal))
      return Effect.as(store.set("account", account ?? ""), stay("ok"))
    },
    Halt: (context: Context) => {
      diary.heard.set(context.signal, world.now)
      return refuse(context).reply("ok")
    }
  }
}
