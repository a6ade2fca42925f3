// The compiler checks a `.never` rule against every path of the workflow.
// Try it: change `without: "Ship"` to `without: "Charge -> Ship"`.
// The compiler then finds the path on which a parcel is delivered unpaid.
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

class Order extends Workflow.define("Order")
  .state("Pack", Schema.Int, ["Charge", "Ship"])
  .state("Charge", Schema.Int, ["Ship", "Declined"])
  .state("Ship", Schema.Void, ["Delivered"])
  .exit("Delivered")
  .exit("Declined")
  // No parcel is delivered unless it has been shipped.
  .never({ reach: "Delivered", without: "Ship" })
  .start("Pack") {}

export const workflow = Order.implement({
  *Pack({ payload, to }) {
    yield* Effect.sleep("300 millis")
    return payload > 0 ? to.Charge(payload) : to.Ship()
  },
  *Charge({ payload, to }) {
    yield* Effect.sleep("200 millis")
    return payload <= 10_000 ? to.Ship() : to.Declined()
  },
  *Ship({ to }) {
    yield* Effect.sleep("400 millis")
    return to.Delivered()
  }
})

export const input: Workflow.Input<typeof Order> = 4000
