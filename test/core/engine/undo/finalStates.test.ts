/** Once a run enters a state or exit marked `final`, its earlier steps are never undone. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Fiber, Latch, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import {
  Billing,
  basket,
  basketCases,
  billing,
  defineBasket,
  defineBilling,
  definePayment,
  Payment,
  payment,
  refundsOf
} from "../../../support/billing.ts"
import { inMemoryLayer } from "../../../support/bothWays.ts"

type Sent = "Settle" | "SettleLater" | "Renew" | "Break" | "Refuse"

/** Sends the signals to a new run, lets some time pass, and interrupts the run. Returns what was undone. */
const undoneAfter = (signals: ReadonlyArray<Sent>, hours = 1) =>
  Effect.gen(function* () {
    const undone: Array<string> = []
    const Billing = defineBilling(true, false)
    const layer = inMemoryLayer(billing((what) => undone.push(what), Billing))
    const run = yield* Effect.provide(Billing.fork(1), layer)
    for (const signal of signals) {
      yield* run.signal(signal)
      yield* TestClock.adjust(1)
    }
    yield* TestClock.adjust(hours * 3_600_000)
    yield* run.interrupt
    return undone
  })

describe("points of no return (`final: true`)", () => {
  // If the list of signals is empty, an interruption triggers the rollback.
  it.effect.each<ReadonlyArray<Sent>[]>([[[]], [["Break"]], [["Refuse"]]])(
    "a rollback compensates just the steps after the most recent `final: true` state (signals that trigger the rollback: %j)",
    ([end]) =>
      Effect.map(undoneAfter(["Settle", "Renew", "Settle", "Renew", ...end!]), (undone) =>
        assert.deepStrictEqual(undone, refundsOf(3))
      )
  )

  it.effect("earlier steps cannot be compensated once a run reaches a point of no return", () =>
    Effect.map(undoneAfter(["Settle"]), (undone) => assert.deepStrictEqual(undone, []))
  )

  // Once the delay has passed, the earlier steps can no longer be undone.
  it.effect("a run can still roll back while a transition to a point of no return is delayed", () =>
    Effect.gen(function* () {
      assert.deepStrictEqual(yield* undoneAfter(["SettleLater"], 23), ["unsettle 1", ...refundsOf(1)])
      assert.deepStrictEqual(yield* undoneAfter(["SettleLater"], 25), [])
    })
  )
})

// A state marked `final` is a point of no return.
it.effect.each(["Kept", "Done"] as const)(
  "a step is compensated if the run is interrupted before entering the following `final: true` state (state: '%s')",
  (target) =>
    Effect.gen(function* () {
      const Sale = Workflow.define("Sale")
        .places({
          Pay: { to: { Kept: true, Done: true } },
          Kept: { final: true, to: { Done: true } },
          Done: { final: true }
        })
        .start("Pay")
      const paid = Latch.makeUnsafe()
      let refunds = 0
      const refund = () => void refunds++
      const sale = Sale.implement({
        Pay: Sale.task("Pay", ({ to }) => Effect.as(paid.await, target === "Kept" ? to.Kept() : to.Done())).undo(
          ({ result }) => result && refund(),
          { grace: Infinity }
        ),
        Kept: ({ to }) => to.Done()
      })
      const fiber = yield* Effect.forkChild(sale.run(), { startImmediately: true })
      fiber.interruptUnsafe()
      yield* paid.open
      yield* Fiber.await(fiber)
      assert.strictEqual(refunds, 1)
    })
)

// A state marked `final` is a point of no return. An exit state can be marked `final` too.
it.effect.each(basketCases)(
  "a parent's rollback skips the steps that a child completed before a `final: true` state (child's outcome: %s)",
  ([way, expected]) =>
    Effect.gen(function* () {
      const undone: Array<string> = []
      const note = (what: string) => void undone.push(what)
      const [Basket, Payment] = [defineBasket(false), definePayment(false)]
      const layer = Layer.provide(inMemoryLayer(basket(note, Basket, Payment)), inMemoryLayer(payment(note, Payment)))
      const fiber = yield* Effect.forkChild(Effect.provide(Basket.run(way), layer))
      yield* TestClock.adjust("1 hour")
      yield* Fiber.await(fiber)
      assert.deepStrictEqual(undone, [...expected])
    })
)

it("a state cannot be declared with both `final: true` and `rollback: true`", () => {
  // The cast bypasses the compiler's check, as plain JavaScript would.
  const both = { final: true, rollback: true } as {}
  const begun = Workflow.define("Both").state("A", Schema.Void, ["B"])
  const message = /exit 'B' cannot have both 'final' and 'rollback': remove one/
  assert.throws(() => begun.exit("B", Schema.Void, both).start("A"), message)
  assert.throws(() => begun.places({ B: both }).start("A"), message)
  assert.throws(
    () => Workflow.define("Both").state("A", Schema.Void, ["A"], both).start("A"),
    /state 'A' has unknown option 'rollback'/
  )
})

it('Mermaid and DOT diagrams add the label "final" to states that are declared with `final: true`', () => {
  const marks = (text: string) => text.split("final").length - 1
  assert.strictEqual(marks(Diagram.mermaid(Billing)), 1)
  assert.strictEqual(marks(Diagram.dot(Payment)), 2)
  assert.strictEqual(marks(Diagram.mermaid(payment(() => {}))), 2)
})

it.effect("a delayed `final` state makes a step irreversible before an expired timer leads to a rollback", () =>
  Effect.gen(function* () {
    class Order extends Workflow.define("Order")
      .state("Seal", Schema.Boolean, ["Pay", "Done", "Cancelled"], { final: true })
      .state("Pay", Schema.Void, ["Seal"])
      .exit("Done")
      .exit("Cancelled", Schema.Void, { rollback: true })
      .start("Seal") {}
    const log: Array<string> = []
    // When the delay begins, the first timer has expired, and waits for the delay's end. The second is still running.
    const order = Order.implement({
      Seal: Order.task("Seal", ({ payload: isPaid, to }) =>
        isPaid ? Effect.delay(Effect.succeed(to.Done()), 5000) : Effect.succeed(to.Pay())
      )
        .after(500, ({ to }) => to.Cancelled(), { since: "first" })
        .remind("nudge", 5000, ({ stay }) => Effect.sync(() => log.push("remind")).pipe(Effect.as(stay())), {
          since: "first"
        }),
      Pay: Order.task("Pay", ({ to }) => Effect.delay(Effect.succeed(to.Seal.after(10_000, true)), 1000)).undo(
        ({ result }) => result && Effect.sync(() => log.push("refund")),
        { grace: 0 }
      )
    })
    const handle = yield* order.fork(false)
    yield* TestClock.adjust("1 minute")
    assert.strictEqual((yield* Fiber.join(handle.fiber))._tag, "Cancelled")
    assert.deepStrictEqual(log, ["remind"])
  })
)
