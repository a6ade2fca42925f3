/**
 * An order as a saga: steps have compensations, which undo them if the order cannot be shipped.
 *
 * A step is undone when the run fails, is interrupted, or reaches an exit with `rollback`. `Cancelled` and `Abandoned` are such exits. They
 * are normal outcomes, but all steps of the order are undone first.
 */
import { Schedule, Schema } from "effect"
import { Workflow } from "sluice"
import { Couriers, OrderRequest, Payments, Receipt, Reservation, Stock } from "./services.ts"

const Reason = Schema.Struct({ reason: Schema.String })

export class Order extends Workflow.define("OrderSaga")
  .signal("Approval", Schema.Struct({ by: Schema.String }))
  .signal("Refusal", Schema.Struct({ by: Schema.String, reason: Schema.String }))
  .fallback(["Abandoned"])
  .state("Reserve", OrderRequest, ["Review", "Charge", "Cancelled"])
  .state("Review", Reservation, ["Charge", "Cancelled"])
  .state("Charge", Reservation, ["Ship", "Cancelled"])
  .state("Ship", Receipt, ["Shipped", "Cancelled"])
  .exit("Shipped", Schema.Struct({ tracking: Schema.String }))
  .exit("Cancelled", Reason, { rollback: true })
  .exit("Abandoned", Reason, { rollback: true })
  .start("Reserve") {}

/** Highest price of an order that needs no approval, in cents. */
const limit = 100_000

export const Reserve = Order.task("Reserve", function* ({ input, to }) {
  const reservation = yield* Stock.use((_) => _.reserve(input.item))
  return input.cents > limit ? to.Review(reservation) : to.Charge(reservation)
})
  .undo(({ result }) => result && Stock.use((_) => _.release(result.payload)))
  .catchTag("OutOfStock", ({ error, to }) => to.Cancelled({ reason: `there is no ${error.item} left` }))

export const Review = Order.wait("Review", {
  Approval: ({ payload, to }) => to.Charge(payload),
  Refusal: ({ signal, to }) => to.Cancelled({ reason: `${signal.by} refused it: ${signal.reason}` })
}).after("2 days", ({ to }) => to.Cancelled({ reason: "nobody approved it" }))

export const Charge = Order.task("Charge", function* ({ input, to }) {
  return to.Ship(yield* Payments.use((_) => _.charge(input.card, input.cents)))
})
  // A charge is not interrupted: afterwards, the shop would not know whether there is money to refund.
  .undo(({ result }) => result && Payments.use((_) => _.refund(result.payload)), {
    retry: { schedule: Schedule.spaced("1 minute"), times: 3 },
    grace: Infinity
  })
  .catchTag("CardDeclined", ({ error, to }) => to.Cancelled({ reason: `the ${error.card} card was declined` }))

export const Ship = Order.task("Ship", function* ({ input, to }) {
  return to.Shipped({ tracking: yield* Couriers.use((_) => _.collect(input.address)) })
}).catchTag("NoCourier", ({ error, to }) => to.Cancelled({ reason: `no courier goes to ${error.address}` }))

export const order = Order.implement(
  { Reserve, Review, Charge, Ship },
  {
    // Any service may be unavailable, so this policy applies to every step.
    policy: (step) =>
      step
        .retry({ schedule: Schedule.exponential("1 second"), times: 3 })
        .catchTag("Unavailable", ({ error, to }) => to.Abandoned({ reason: `${error.service} did not answer` }))
  }
)
