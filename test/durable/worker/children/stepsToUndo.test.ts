/** A child run counts as a step to undo only if undoing it would call a compensation, at any depth. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Approve, cancelled, define, Order, openShop, payOrder } from "../undo/shop.ts"

class Seller extends define("Seller").start("Pay") {}
class Payout extends define("Payout").start("Pay") {}

const receipt = { cents: 1 }

it.live(
  "a finished child keeps the status `done` when its parent is cancelled, if the child has nothing to compensate",
  () =>
    Effect.gen(function* () {
      const shop = yield* openShop()
      const order = Order.implement({
        Pay: Order.forEach(
          "Pay",
          () => [0, 1, 0],
          Workflow.call(Seller, ({ item }) => item)
        ).join(Join.all, ({ to }) => to.Approve(receipt)),
        Approve
      })
      const seller = Seller.implement({
        Pay: Workflow.call(Payout, ({ payload }) => payload, { Done: ({ to }) => to.Approve(receipt) }),
        Approve: ({ to }) => to.Done()
      })
      const payout = Payout.implement({
        Pay: Payout.forEach(
          "Pay",
          ({ payload }) => (payload > 0 ? ["card"] : []),
          (c) => shop.bank.pay("card", c)
        )
          .journal(Schema.Void)
          .undo((c) => shop.refund(c))
          .join(Join.all, ({ to }) => to.Approve(receipt)),
        Approve: ({ to }) => to.Done()
      })
      const layer = Durable.layer(order).pipe(
        Layer.provideMerge(Durable.layer(seller)),
        Layer.provideMerge(Durable.layer(payout))
      )
      const operating = Effect.gen(function* () {
        yield* payOrder
        assert.strictEqual((yield* Durable.toUndo(Order, "o")).length, 1)
        assert.deepStrictEqual(yield* cancelled, ["cancelled", 0])
        assert.deepStrictEqual(yield* Durable.counts(Seller), { done: 2, undone: 1 })
        assert.deepStrictEqual(yield* Durable.counts(Payout), { done: 2, undone: 1 })
      })
      yield* shop.process(layer, operating)
      assert.deepStrictEqual(shop.seen, ["refund"])
      shop.bank.check()
    })
)
