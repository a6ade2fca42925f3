/** An order with rules, which fails in the state that its input names. The CLI loads this file as a module. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

const Amount = Schema.Struct({ cents: Schema.Int })

export const draft = Workflow.durable("Order", { timeout: Infinity })
  .failure(Schema.String)
  .state("Check", Schema.String, ["Approve"])
  .state("Approve", Schema.Void, ["Ship", "Refund"])
  .state("Ship", Amount, ["Shipped"])
  .state("Refund", Amount, ["Refunded"])
  .exit("Shipped")
  .exit("Refunded")

export class Order extends draft
  .never({ reach: "Shipped", without: "Approve -> Ship" })
  .never({ reach: "Refund", after: "Refund" })
  .never({ reach: "any exit", after: "Check -> Approve", without: ["Ship", "Refund -> Refunded"] })
  .start("Check") {}

export const order = Order.implement({
  Check: ({ input, to }) => (input === "Check" ? Effect.fail("down") : to.Approve()),
  Approve: ({ input, to }) => (input === "Refund" ? to.Refund({ cents: 0 }) : to.Ship({ cents: 0 })),
  Ship: ({ payload, to }) => (payload.cents === 0 ? Effect.fail("no amount") : to.Shipped()),
  Refund: ({ payload, to }) => (payload.cents === 0 ? Effect.fail("no amount") : to.Refunded())
})
