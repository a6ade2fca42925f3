/** Test workflows for `sluice/promise`, with handlers, a signal and a compensation. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

export class Declined extends Schema.TaggedError<Declined>()("Declined", { item: Schema.String }) {}

export class Order extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Approval", Schema.Struct({ by: Schema.String }))
  .state("Charge", Schema.String, ["Approve"])
  .state("Approve", Schema.String, ["Ship"])
  .state("Ship", Schema.String, ["Shipped"])
  .exit("Shipped", Schema.String)
  .start("Charge") {}

/** Makes the workflow. It calls `note` in each handler and compensation, and declines the item "gold". */
export const makeOrder = (note: (what: string) => void = () => {}) =>
  Order.implement({
    Charge: Order.task("Charge", ({ payload, to }) => {
      note("charge")
      return payload === "gold" ? Effect.fail(new Declined({ item: payload })) : Effect.succeed(to.Approve(payload))
    }).undo(({ result }) => result && note("refund")),
    Approve: Order.wait("Approve", {
      Approval: ({ payload, to }) => {
        note("approve")
        return to.Ship(payload)
      }
    }),
    Ship: ({ payload, to }) => {
      note("ship")
      return to.Shipped(payload)
    }
  })

export class InMemoryOrder extends Workflow.define("Order")
  .signal("Approval", Schema.Struct({ by: Schema.String }))
  .state("Charge", Schema.String, ["Approve"])
  .state("Approve", Schema.String, ["Ship"])
  .state("Ship", Schema.String, ["Shipped"])
  .exit("Shipped", Schema.String)
  .start("Charge") {}

/** The same workflow as `makeOrder`, for runs without a journal. */
export const makeInMemoryOrder = (note: (what: string) => void = () => {}) =>
  InMemoryOrder.implement({
    Charge: InMemoryOrder.task("Charge", ({ payload, to }) => {
      note("charge")
      return payload === "gold" ? Effect.fail(new Declined({ item: payload })) : Effect.succeed(to.Approve(payload))
    }).undo(({ result }) => result && note("refund")),
    Approve: InMemoryOrder.wait("Approve", {
      Approval: ({ payload, to }) => {
        note("approve")
        return to.Ship(payload)
      }
    }),
    Ship: ({ payload, to }) => {
      note("ship")
      return to.Shipped(payload)
    }
  })

export const approval = { signal: "Approval", payload: { by: "Ada" } } as const

export class Payment extends Workflow.define("Payment")
  .state("Charge", Schema.String, ["Paid"])
  .exit("Paid", Schema.Void)
  .start("Charge") {}

/** A handler that declines every item. */
export const declining = Payment.task("Charge", ({ payload, to }) =>
  Effect.as(Effect.fail(new Declined({ item: payload })), to.Paid())
)
