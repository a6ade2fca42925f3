/** The one definition that all workloads implement, so that each driver needs to know only its types. */
import { Array, Schema } from "effect"
import { Workflow } from "sluice"
import type { Handler } from "sluice/types"
import type { JournalName } from "./Feature.ts"

export const Line = Schema.Struct({ sku: Schema.String, quantity: Schema.Int, cents: Schema.Int })
export type Line = typeof Line.Type

/** `left` is how many units of work the run has yet to do. */
export const Cart = Schema.Struct({
  customer: Schema.String,
  lines: Schema.Array(Line),
  note: Schema.optionalKey(Schema.String),
  left: Schema.Int
})
export type Cart = typeof Cart.Type

/** Scatters consecutive numbers, so that inputs vary but are the same for every build. */
export const pick = (n: number, choices: number): number => (Math.imul(n + 1, 0x9e3779b1) >>> 8) % choices

export const lineOf = (n: number): Line => ({ sku: `SKU-${n}`, quantity: 1 + pick(n, 4), cents: 99 + pick(n, 20_000) })

/** Half of the carts belong to one customer. */
export const cartOf = (n: number, left = 1): Cart => ({
  customer: n % 2 === 0 ? "Müller & Söhne" : `customer-${pick(n, 23)}`,
  lines: Array.makeBy(1 + pick(n, 6), (index) => lineOf(7 * n + index)),
  ...(pick(n, 3) === 0 && { note: 'Ring "twice" 🔔\n'.repeat(1 + pick(n, 11)) }),
  left
})

export const tags = ({ input }: { readonly input: Cart }) => ({ customer: input.customer })

export interface Limits {
  readonly concurrency?: number
  readonly rate?: { readonly limit: number; readonly window: "1 second" }
}

export const define = (journal: JournalName, limits: Limits = {}) => {
  const durable = <const Name extends string>(name: Name) => Workflow.durable(name, { version: 2, timeout: "7 days" })
  // Both builders have the same methods. Only the driver for runs in memory gets such a workflow, and it casts it back.
  const begin = journal === "none" ? (Workflow.define as unknown as typeof durable) : durable

  class Order extends begin("Order")
    .tag("customer", Schema.String, limits)
    .store({ count: Schema.Int, lines: Schema.Array(Line) }, { count: 0, lines: [] })
    .event("Token", Schema.String, { keep: "all" })
    .signal("Add", Line, { early: "keep" })
    .signal("Price", Line, { reply: Schema.Int, early: "keep" })
    .signal("Go", Line, { early: "keep" })
    .state("Work", Cart, ["Work", "Await", "Done"])
    .state("Await", Cart, ["Work", "Done", "Refused"])
    .exit("Done", Schema.Int)
    .exit("Refused", Schema.Int, { rollback: true })
    .start("Work") {}

  class Parcel extends begin("Parcel").state("Pack", Line, ["Packed"]).exit("Packed", Schema.Int).start("Pack") {}

  return {
    Order,
    Parcel,
    parcel: Parcel.implement({ Pack: ({ payload, to }) => to.Packed(payload.quantity) }),
    /** The handlers of a run that waits for `Go`. Each workload replaces those that it measures. */
    waiting: {
      Work: Order.task("Work", ({ payload, to }) => to.Await(payload)),
      Await: Order.wait("Await", { Go: ({ payload, to }) => to.Done(payload.lines.length) })
    }
  }
}

export type OrderDefinition = ReturnType<typeof define>["Order"]
export type WorkContext = Workflow.Context<OrderDefinition, "Work">

type HandlerOf<State extends "Work" | "Await", R> =
  Handler<OrderDefinition, State, string, unknown, R> | ((context: Workflow.Context<OrderDefinition, State>) => unknown)

/** Like `Order.implement`, but a workload need not use every transition of the shared definition. */
export const implement = <R = never>(
  Order: OrderDefinition,
  handlers: { readonly Work: HandlerOf<"Work", R>; readonly Await: HandlerOf<"Await", R> }
): Workflow.Workflow<OrderDefinition, unknown, R> =>
  // The parameter's type has checked that each handler belongs to its state. Unused transitions do no harm at run time.
  Order.implement(handlers as never) as never
