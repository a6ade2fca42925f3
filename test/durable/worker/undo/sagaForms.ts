/** One step with `.undo` in each kind of handler, followed by a state that rolls the run back. */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { RunInfo, UndoOptions, UndoRunInfo } from "sluice/types"
import type { MemoryDatabase } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { keepUp } from "../../../support/processes.ts"

export const Cart = Schema.Struct({ cents: Schema.Int, at: Schema.Date })
export const Receipt = Schema.Struct({ id: Schema.String, at: Schema.Date })
export type Cart = typeof Cart.Type
export type Receipt = typeof Receipt.Type

export class Sale extends Workflow.durable("Sale", { timeout: "7 days" })
  .state("Charge", Cart, ["Decide", "Failed"])
  .state("Decide", Receipt, ["Dropped"])
  .exit("Failed")
  .exit("Dropped", Schema.Void, { rollback: true })
  .start("Charge") {}

class InMemory extends Workflow.define("Sale")
  .state("Charge", Cart, ["Decide", "Failed"])
  .state("Decide", Receipt, ["Dropped"])
  .exit("Failed")
  .exit("Dropped", Schema.Void, { rollback: true })
  .start("Charge") {}

export const forms = ["a task", "a poll", "a branch", "an item", "an activity"] as const
export type Form = (typeof forms)[number]

export interface WorkContext {
  readonly run: RunInfo
  readonly attempt: number
  readonly abortSignal: AbortSignal
}

export interface Saga {
  readonly work: (cart: Cart, context: WorkContext) => Effect.Effect<Receipt, unknown> | Promise<Receipt>
  /** Reading `payload` or `result` reads the context's property. */
  readonly undo: (context: { readonly run: UndoRunInfo; payload(): Cart; result(): Receipt | undefined }) => unknown
  readonly options?: UndoOptions
  /** Each attempt gets two seconds, and the next one follows a second later. */
  readonly retries?: number
  /** How long the run waits before it rolls back. */
  readonly decideMillis?: number
  /** If this is given, the join passes it the step's result, and then fails. */
  readonly beforeJoinFails?: (receipt: Receipt) => void
  /** Uses `Workflow.define`. Only then may the workflow be run without a journal. */
  readonly isInMemory?: boolean
}

const chargeOf = (Of: typeof Sale, form: Form, { beforeJoinFails, options, retries, undo, work }: Saga) => {
  const limited = <Step extends { timeout(millis: number): { retry(policy: object): unknown } }>(step: Step): Step =>
    retries === undefined ? step : untyped(step.timeout(2000).retry({ times: retries, delay: 1000, maxDelay: 1000 }))
  const undoBranch = (context: {
    readonly run: UndoRunInfo
    readonly payload: Cart
    readonly result: Receipt | undefined
  }) => undo({ run: context.run, payload: () => context.payload, result: () => context.result })
  const decide = ({ to }: Workflow.Context<typeof Sale, "Charge">, receipt: Receipt) => {
    beforeJoinFails?.(receipt)
    return beforeJoinFails ? Effect.fail("down") : Effect.succeed(to.Decide(receipt))
  }
  if (form === "a task" || form === "a poll") {
    const run = (context: Workflow.Context<typeof Sale, "Charge">) => {
      const working = work(context.payload, context)
      const charged = Effect.isEffect(working)
        ? Effect.map(working, context.to.Decide)
        : working.then(context.to.Decide)
      return untyped<ReturnType<typeof decide>>(charged)
    }
    return limited(form === "a task" ? Of.task("Charge", run) : Of.poll("Charge", run, { schedule: 1000 })).undo(
      (context) => undo({ run: context.run, payload: () => context.payload, result: () => context.result?.payload }),
      options
    )
  }
  const branch = (context: WorkContext & { readonly payload: Cart }) =>
    untyped<Effect.Effect<Receipt, unknown>>(work(context.payload, context))
  if (form === "an item")
    return Of.forEach("Charge", () => ["card"], branch)
      .policy(limited)
      .undo(undoBranch, options)
      .journal(Receipt)
      .join(Join.all, (context) => decide(context, context.results[0]!))
  const activity = Workflow.activity((payload: Cart, context) => branch(Object.assign(context, { payload })), Receipt)
    .policy(limited)
    .undo((context) => undo({ run: context.run, payload: () => context.input, result: () => context.result }), options)
  return form === "an activity"
    ? Workflow.perform(Of, "Charge", { card: activity.with(({ payload }) => payload) }).join(Join.all, (context) =>
        decide(context, context.results.card)
      )
    : Of.split("Charge", { card: branch })
        .policy({ card: limited })
        .undo({ card: undoBranch }, options)
        .journal({ card: Receipt })
        .join(Join.all, (context) => decide(context, context.results.card))
}

export const saleOf = (form: Form, saga: Saga) => {
  const Of = saga.isInMemory ? untyped<typeof Sale>(InMemory) : Sale
  const Charge = untyped<ReturnType<typeof failingCharge>>(chargeOf(Of, form, saga)).catch(({ to }) => to.Failed())
  return Of.implement({ Charge, Decide: ({ to }) => to.Dropped.after(saga.decideMillis ?? 0) })
}

/** Only its type is used, which stands for that of each form. */
const failingCharge = () => Sale.task("Charge", ({ to }) => Effect.as(Effect.fail("down"), to.Decide(receipt)))

export const runInMemory = (form: Form, saga: Saga, input: Cart): Effect.Effect<{ readonly _tag: string }> =>
  untyped<{ run(input: Cart): Effect.Effect<{ readonly _tag: string }> }>(
    saleOf(form, { ...saga, isInMemory: true })
  ).run(input)

export const cart: Cart = { cents: 500, at: new Date(1000) }
export const receipt: Receipt = { id: "r-1", at: new Date(2000) }

export const playSale = playWith(Durable.client(Sale))

/**
 * Runs a sale to its end. Its process is killed at each write boundary whose number is in `kills`, counting from 1. Returns
 * the exit, and how many boundaries there were.
 */
export const sellWithKills = (
  memory: MemoryDatabase,
  sale: ReturnType<typeof saleOf>,
  kills: ReadonlyArray<number>,
  onKill: () => void = () => {}
) =>
  Effect.gen(function* () {
    let boundaries = 0
    yield* Durable.start(Sale, cart, { id: "s" })
    yield* keepUp(memory, Durable.layer(sale), { written: () => {}, forget: onKill }, () =>
      kills.includes(++boundaries)
    )
    const { _tag: exit } = yield* Durable.wait(Sale, "s")
    return { exit, boundaries }
  })
