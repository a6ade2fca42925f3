/** A child's refund fails at an exit that rolls back, and the parent fails too. `undoAgain` must only undo. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { passing } from "../../../support/processes.ts"
import { Bank } from "../../Bank.ts"
import { serve } from "../../hosts.ts"

class Card extends Workflow.define("Card")
  .failure(CompensationFailed)
  .state("Charge", Schema.Void, ["Check"])
  .state("Check", Schema.Void, ["Refuse"])
  .exit("Refuse", Schema.Void, { rollback: true })
  .start("Charge") {}

// The calling state has the name of the child's exit, so the name alone does not say whose exit it is.
class Order extends Workflow.define("Order")
  .failure(Schema.Unknown)
  .state("Reserve", Schema.Boolean, ["Refuse", "Refused"])
  .state("Refuse", Schema.Void, ["Invoice"])
  .state("Invoice", Schema.Void, ["Done"])
  .exit("Done")
  .exit("Refused", Schema.Void, { rollback: true })
  .start("Reserve") {}

const undoAgain = Effect.fnUntraced(function* (child: string, options: { rollback?: () => boolean }, calls: boolean) {
  const bank = new Bank()
  const refund = (context: Parameters<Bank["refund"]>[0]) => (bank.isDown ? Effect.die("down") : bank.refund(context))
  const card = Card.implement({
    Charge: Card.task("Charge", (context) => Effect.as(bank.pay("card", context), context.to.Check())).compensate({
      Check: refund
    }),
    Check: ({ to }) => to.Refuse()
  })
  const order = Order.implement(
    {
      Reserve: Order.task("Reserve", (context) =>
        Effect.as(bank.pay("seat", context), context.payload ? context.to.Refuse() : context.to.Refused())
      ).compensate({ Refuse: refund, Refused: refund }),
      Refuse: Workflow.call(Card, () => undefined, { Refuse: ({ to }) => to.Invoice() }),
      Invoice: (context) => Effect.as(bank.pay("invoice", context), context.to.Done())
    },
    options
  )
  const workers = Layer.provide(Durable.layer(order), child === "durable" ? Durable.layer(card) : Workflow.layer(card))
  const journal = yield* serve("one process", workers)
  return yield* Effect.gen(function* () {
    const id = yield* Durable.start(Order, calls)
    yield* Effect.sleep("1 hour")
    assert.strictEqual((yield* Durable.get(Order, id)).status, "failed")
    bank.isDown = false
    yield* Durable.undoAgain(Order, id)
    yield* Effect.sleep("1 hour")
    bank.check()
    assert.isEmpty(yield* Durable.toUndo(Order, id))
    return (yield* Durable.get(Order, id)).status
  }).pipe(Effect.provide(Layer.provide(Durable.client(Order), journal)))
}, passing)

describe.each([
  ["rolls back", {}],
  ["skips its rollback", { rollback: () => false }]
])("a parent that %s after a failure", (_, options) => {
  it.effect.each(["durable", "in memory"])(
    "`undoAgain` refunds everything, and does not continue the run (kind of child: %s)",
    (child) =>
      Effect.gen(function* () {
        assert.strictEqual(yield* undoAgain(child, options, true), "failed")
      })
  )

  it.effect("`undoAgain` ends a run as `undone` if its own exit had started the rollback", () =>
    Effect.gen(function* () {
      assert.strictEqual(yield* undoAgain("durable", options, false), "undone")
    })
  )
})
