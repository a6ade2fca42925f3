/**
 * Builds the handler of a state without branches: a task, a child call, a wait, a poll, or a `Durable.once`
 * transaction.
 */
import { Effect } from "effect"
import { enter } from "../world/Books.ts"
import { branches } from "./branches.ts"
import { begins, describeResult, say } from "./events.ts"
import { visitIn } from "./Program.ts"
import { deadlineOf } from "./route.ts"
import { refuse, type State } from "./State.ts"
import { pollPauseMillis } from "./timeLimits.ts"
import { type Context, Durable, type Handler, Workflow } from "./untyped.ts"

/** Creates a handler that makes one payment and then calls `then`. */
const paying = (
  state: State,
  partOf: (context: Context) => string,
  then: (context: Context, part: string, receipt: string) => unknown
) => {
  const { program, step } = state
  return program.function(step, function* (context) {
    const part = partOf(context)
    const id = `${program.begin(step, context)}/${part}`
    program.business.unloading.judgeAttempt(step, context, id)
    if (program.counts(step, context)) program.business.timeouts.judgeAttempt(context, id)
    yield* state.addLine(context)
    const account = yield* state.account(context)
    return then(
      context,
      part,
      yield program.charge(step, { id, key: context.run.idempotencyKey, runId: context.run.id, account })
    )
  })
}

const task = (state: State): Handler =>
  state.definition.task(
    state.name,
    paying(
      state,
      () => "x",
      (context, part, receipt) => state.transition(context, "paid", [part], receipt)
    )
  )

const call = (state: State): Handler =>
  state.definition.task(
    state.name,
    Workflow.call(state.child, (context: Context) => state.inputOf(context, "x"), {
      Done: (context: Context) => state.transition(context, "paid", ["x"]),
      Refused: refuse
    })
  )

/** Each approval signal authorizes its own payment, so the signal's payload is part of the payment's business id. */
const wait = (state: State): Handler => {
  const { definition, name, program, step } = state
  const { diary, world } = program.business
  const recordSignal = ({ signal }: Context) => {
    diary.heard.set(signal, world.now)
    return signal
  }
  const approved = paying(state, recordSignal, (context, part) => {
    const transition = state.transition(context, "paid", [part])
    return step.request ? transition.reply("ok") : transition
  })
  const waiting = definition.wait(name, { [`Ok${step.id}`]: approved })
  if (!step.deadline) return waiting
  const deadline = new Date(deadlineOf(step))
  const expire = (context: Context) => {
    if (program.counts({}, context))
      diary.expired.push({
        runId: context.run.id,
        visit: visitIn(context, step),
        path: context.payload.path,
        at: world.now
      })
    return refuse(context)
  }
  if (!step.sinceFirst) return waiting.after(deadline, expire)
  // The engine should ask for the deadline only in the first round of a loop. Later rounds have longer visit ids.
  const computeDeadline = (context: Context) => {
    const visit = visitIn(context, step)
    if (diary.decisions.some((earlier) => earlier.visit !== visit && visit.startsWith(earlier.visit)))
      world.violate("a deadline started again", visit)
    return deadline
  }
  return waiting.after(computeDeadline, expire, { since: "first" })
}

/**
 * Each poll repeats the payment request with the same idempotency key, until the bank has settled it after 8 seconds.
 */
const poll = (state: State): Handler => {
  const { bank, world } = state.program.business
  const ask = paying(
    state,
    () => "x",
    (context, part, receipt) => {
      const payment = bank.find(receipt)!
      if (world.now >= payment.at + 8000) return state.transition(context, "paid", [part])
      // The poll is still pending, so this response must not count as a completed payment.
      payment.answers.pop()
      return context.pending
    }
  )
  return state.definition.poll(state.name, ask, { schedule: pollPauseMillis })
}

const once = (state: State): Handler => {
  const { definition, name, program, step } = state
  const debit = Effect.fnUntraced(function* (context: Context) {
    const id = `${program.begin(step, context)}/x`
    if (program.counts({}, context)) program.business.timeouts.judgeAttempt(context, id)
    yield* say(context, begins)
    yield* program.business.bank.simulateLatency(id, "pay")
    yield* enter({
      debit: { id, key: context.run.idempotencyKey, runId: context.run.id, account: "books", undo: step.undo },
      at: program.business.world.now
    })
    const transition = state.transition(context, "paid", ["x"])
    yield* say(context, describeResult(context, transition))
    return transition
  })
  return definition.task(name, Durable.once(debit))
}

const kinds = { wait, poll, once, split: branches, forEach: branches }

export const workOf = (state: State): Handler => {
  const { kind } = state.step
  return kind ? kinds[kind](state) : state.child ? call(state) : task(state)
}
