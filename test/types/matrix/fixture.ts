/** What all cells share. Each cell writes the state `Pay`, and claims that it fails only with `Busy` and needs only `Mail`. */
import { Context, type Effect, type Layer, Schema } from "effect"
import { Workflow } from "sluice"
import type { Handler, Transition } from "sluice/types"

export class Busy extends Schema.TaggedError<Busy>()("Busy", {}) {}
export class Down extends Schema.TaggedError<Down>()("Down", {}) {}
export class Mail extends Context.Service<Mail, { readonly sender: string }>()("Mail") {}
export class Bank extends Context.Service<Bank, { readonly account: string }>()("Bank") {}

const Cents = Schema.Struct({ cents: Schema.Number })

export class Order extends Workflow.define("Order")
  .failure(Busy)
  .signal("Go")
  .signal("Stop")
  .state("Pay", Cents, ["Done"])
  .state("Ship", Schema.Struct({ euros: Schema.Number }), ["Done", "Lost"])
  .exit("Done", Schema.Number)
  .exit("Lost", Schema.Number)
  .start("Pay", "Ship") {}

export class NextOrder extends Workflow.define("Order", { version: 2 })
  .state("Pay", Cents, ["Done"])
  .state("Ship", Order.payload("Ship"), ["Done"])
  .exit("Done", Schema.Number)
  .start("Pay", "Ship") {}

export class PhasedOrder extends Workflow.define("Order")
  .signal("Go")
  .signal("Stop")
  .state("Pay", Cents, [])
  .state("Ship", Order.payload("Ship"), [])
  .exit("Done", Schema.Number)
  .exit("Lost", Schema.Number)
  .phase("Paying", ["Pay"], ["Done"])
  .phase("Shipping", ["Ship"], ["Done", "Lost"])
  .start("Pay", "Ship") {}

export class DurableOrder extends Workflow.durable("Order", { timeout: "1 day" })
  .signal("Go")
  .signal("Stop")
  .state("Pay", Cents, ["Done"])
  .state("Ship", Order.payload("Ship"), ["Done", "Lost"])
  .exit("Done", Schema.Number)
  .exit("Lost", Schema.Number)
  .start("Pay", "Ship") {}

export class Child extends Workflow.define("Child").state("Work", Schema.Number, ["End"]).exit("End").start("Work") {}

export declare const flag: boolean
export declare const input: { cents: number }
export declare const done: Transition<typeof Order, "Done">
export declare const nextDone: Transition<typeof NextOrder, "Done">
export declare const lost: Transition<typeof Order, "Lost">
export declare const fine: Effect.Effect<number>
export declare const busy: Effect.Effect<number, Busy>
export declare const down: Effect.Effect<number, Down>
export declare const mail: Effect.Effect<number, never, Mail>
export declare const bank: Effect.Effect<number, never, Bank>
export declare const mailLayer: Layer.Layer<Mail>

/** Stands for a user's own decorator. */
export declare const logged: <Args extends Array<unknown>, Out>(work: (...args: Args) => Out) => (...args: Args) => Out

export const Ship = Order.task("Ship", ({ to }) => (flag ? to.Done(1) : to.Lost(1)))
export const calm = Order.task("Pay", ({ to }) => to.Done(1))
export const failing = Order.task("Pay", function* ({ to }) {
  return to.Done(yield* busy)
})
export const order = Order.implement({ Pay: failing, Ship })
export const split = Order.split("Pay", { a: () => busy })
export const each = Order.forEach(
  "Pay",
  () => [1],
  () => busy
)

/** The same values for `DurableOrder`. */
export declare const durable: {
  readonly done: Transition<typeof DurableOrder, "Done">
  readonly lost: Transition<typeof DurableOrder, "Lost">
  readonly Ship: Handler<typeof DurableOrder, "Ship", "Done" | "Lost", never, never>
}

/** The same values for `PhasedOrder`. */
export declare const phased: {
  readonly done: Transition<typeof PhasedOrder, "Done">
  readonly Ship: Handler<typeof PhasedOrder, "Ship", "Done" | "Lost", never, never>
  readonly calm: Handler<typeof PhasedOrder, "Pay", "Done", never, never>
  readonly failing: Handler<typeof PhasedOrder, "Pay", never, Busy, never>
}
