/**
 * A deadline is only ordered relative to the signals of its own run, so it belongs in the child that handles the
 * signal.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"

class Payment extends Workflow.durable("Payment", { timeout: Infinity })
  .signal("Settled")
  .state("Pending", Schema.Void, ["Paid", "Unpaid"])
  .exit("Paid", Schema.Void, { final: true })
  .exit("Unpaid")
  .start("Pending") {}

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .state("Pay", Schema.Void, ["Shipped", "Expired"])
  .exit("Shipped")
  .exit("Expired")
  .failure(CompensationFailed)
  .start("Pay") {}

const payment = Payment.implement({
  Pending: Payment.wait("Pending", { Settled: ({ to }) => to.Paid() }).after("1 day", ({ to }) => to.Unpaid())
})

const order = Order.implement({
  Pay: Workflow.call(Payment, () => undefined, { Paid: ({ to }) => to.Shipped(), Unpaid: ({ to }) => to.Expired() })
})

const work = Durable.work(Layer.provide(Durable.layer(order), Durable.layer(payment)))

// The child waits for one day. No worker is running when the signal is sent or when the deadline passes.
it.effect.each([
  ["23 hours", "Shipped"],
  ["25 hours", "Expired"]
] as const)(
  "a child workflow accepts a signal only if the signal was sent before the child's deadline (time until the signal: %s)",
  ([after, exit]) =>
    Effect.gen(function* () {
      yield* Durable.start(Order, undefined, { id: "o" })
      yield* work
      yield* TestClock.adjust(after)
      yield* Payment.signal((yield* Durable.get(Order, "o")).callee!, "Settled")
      yield* TestClock.adjust("1 week")
      yield* work
      expect((yield* Durable.get(Order, "o")).state).toBe(exit)
    }).pipe(
      Effect.provide(
        Layer.provideMerge(Layer.merge(Durable.client(Order), Durable.client(Payment)), MemoryJournal.layer)
      )
    )
)
