/**
 * A durable run can only partly protect the compensations of an in-memory child, so the parent warns before the child
 * starts.
 */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"

const define = <const Name extends string>(name: Name) =>
  Workflow.define(name)
    .state("Work", Schema.Void, ["Done"])
    .exit("Done", Schema.Void, { final: true })
    .failure(CompensationFailed)
    .start("Work")

class Order extends define("Order") {}
class Checkout extends define("Checkout") {}
class Payment extends define("Payment") {}

/**
 * Runs Order twice. Order calls Checkout, which calls Payment. Returns the charges and the start of each log line, in
 * order.
 */
const twice = (durable: ReadonlyArray<"Order" | "Checkout" | "Payment">, hasRefund = true) =>
  Effect.gen(function* () {
    const log: Array<string> = []
    const logger = Logger.make(({ message }) => void log.push(String(message).split(",")[0]!))
    const charge = Payment.task("Work", ({ to }) => {
      log.push("charge")
      return to.Done()
    })
    const payment = Payment.implement({ Work: hasRefund ? charge.compensate({}, { unfinished: () => {} }) : charge })
    const checkout = Checkout.implement({
      Work: Workflow.call(Payment, () => undefined, { Done: ({ to }) => to.Done() })
    })
    const order = Order.implement({
      Work: Workflow.call(Checkout, () => undefined, { Done: ({ to }) => to.Done() })
    })
    const layers = (durable.includes("Order") ? Durable.layer(order) : Workflow.layer(order)).pipe(
      Layer.provide(durable.includes("Checkout") ? Durable.layer(checkout) : Workflow.layer(checkout)),
      Layer.provide(durable.includes("Payment") ? Durable.layer(payment) : Workflow.layer(payment)),
      Layer.provideMerge(Layer.merge(Layer.succeed(Durable.Journal, make()), Logger.layer([logger])))
    )
    yield* Effect.provide(Effect.andThen(Order.run(), Order.run()), layers)
    return log
  })

it.live.each([
  [["Order", "Checkout"], "Durable workflow 'Checkout' calls 'Payment'"],
  [["Order"], "Durable workflow 'Order' calls 'Payment'"],
  [["Order", "Payment"], "Durable workflow 'Order' calls 'Checkout'"]
] as const)(
  "a durable parent warns once about a non-durable child that has compensations (durable workflows in the call chain: %s)",
  ([durable, warning]) =>
    Effect.map(twice(durable), (log) => assert.deepStrictEqual(log, [warning, "charge", "charge"]))
)

it.live(
  "no warning is logged if the child is durable, the parent is non-durable, or the child has no compensations",
  () =>
    Effect.gen(function* () {
      for (const log of yield* Effect.all([
        twice(["Order", "Checkout", "Payment"]),
        twice([]),
        twice(["Order"], false)
      ]))
        assert.deepStrictEqual(log, ["charge", "charge"])
    })
)

class Plan extends Workflow.define("Plan")
  .failure(CompensationFailed)
  .signal("Note")
  .state("Charge", Schema.Void, ["Renew"])
  .state("Renew", Schema.Void, ["Done"], { final: true })
  .exit("Done")
  .start("Charge") {}

class Bill extends Workflow.define("Bill")
  .failure(CompensationFailed)
  .state("Charge", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

// The parent's transition leads to a state marked `final`.
it.live(
  "a parent does not compensate a completed non-durable child when the parent enters its next state after a delay",
  () =>
    Effect.gen(function* () {
      let refunds = 0
      const Charge = Bill.task("Charge", ({ to }) => to.Paid()).compensate({ Paid: () => void refunds++ })
      const plan = Plan.implement({
        Charge: Workflow.call(Bill, () => undefined, { Paid: ({ to }) => to.Renew.after("20 millis") }),
        Renew: Plan.task("Renew", ({ to }) => to.Done()).on({ Note: ({ stay }) => stay() })
      })
      const layer = Durable.layer(plan).pipe(
        Layer.provide([
          Workflow.layer(Bill.implement({ Charge })),
          Layer.succeed(Durable.Journal, make()),
          Logger.layer([])
        ])
      )
      assert.deepStrictEqual([(yield* Effect.provide(Plan.run(), layer))._tag, refunds], ["Done", 0])
    })
)
