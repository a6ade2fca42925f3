/** A child's refund fails at an exit that rolls back, which blocks the parent. `undoAgain` must only undo. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { passing } from "../../../support/processes.ts"
import { Bank } from "../../Bank.ts"
import { serve } from "../../hosts.ts"

class Card extends Workflow.durable("Card", { timeout: Infinity })
  .failure(CompensationFailed)
  .state("Charge", Schema.Void, ["Check"])
  .state("Check", Schema.Void, ["Refuse"])
  .exit("Refuse", Schema.Void, { rollback: true })
  .start("Charge") {}

// The calling state has the name of the child's exit, so the name alone does not say whose exit it is.
class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Reserve", Schema.Boolean, ["Refuse", "Refused"])
  .state("Refuse", Schema.Void, ["Invoice"])
  .state("Invoice", Schema.Void, ["Done"])
  .exit("Done")
  .exit("Refused", Schema.Void, { rollback: true })
  .start("Reserve") {}

const undoAgain = Effect.fnUntraced(function* (calls: boolean) {
  const bank = new Bank()
  const refund = (context: Parameters<Bank["refund"]>[0]) => (bank.isDown ? Effect.die("down") : bank.refund(context))
  const card = Card.implement({
    Charge: Card.task("Charge", (context) => Effect.as(bank.pay("card", context), context.to.Check())).undo(refund, {
      grace: 0,
      retry: { times: 0 }
    }),
    Check: ({ to }) => to.Refuse()
  })
  const order = Order.implement({
    Reserve: Order.task("Reserve", (context) =>
      Effect.as(bank.pay("seat", context), context.payload ? context.to.Refuse() : context.to.Refused())
    ).undo(refund, { grace: 0, retry: { times: 0 } }),
    Refuse: Workflow.call(Card, () => undefined, { Refuse: ({ to }) => to.Invoice() }),
    Invoice: (context) => Effect.as(bank.pay("invoice", context), context.to.Done())
  })
  const workers = Layer.provide(Durable.layer(order), Durable.layer(card))
  const journal = yield* serve("one process", workers)
  return yield* Effect.gen(function* () {
    const id = yield* Durable.start(Order, calls)
    yield* Effect.sleep("1 hour")
    if (calls) {
      assert.strictEqual((yield* Durable.get(Order, id)).status, "blocked")
      yield* Effect.andThen(Durable.cancel(Order, id), Effect.sleep("1 hour"))
    }
    assert.strictEqual((yield* Durable.get(Order, id)).status, "failed")
    bank.isDown = false
    yield* Durable.undoAgain(Order, id)
    yield* Effect.sleep("1 hour")
    bank.check()
    assert.isEmpty(yield* Durable.toUndo(Order, id))
    return (yield* Durable.get(Order, id)).status
  }).pipe(Effect.provide(Layer.provide(Durable.client(Order), journal)))
}, passing)

it.effect("`undoAgain` refunds everything for a cancelled parent, and does not continue the run", () =>
  Effect.gen(function* () {
    assert.strictEqual(yield* undoAgain(true), "failed")
  })
)

it.effect("`undoAgain` ends a run as `undone` if its own exit had started the rollback", () =>
  Effect.gen(function* () {
    assert.strictEqual(yield* undoAgain(false), "undone")
  })
)
