/** A migration that moves runs to other states preserves their steps to undo. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Approve, Order, openShop, payOrder, Receipt } from "../shop.ts"

class Order2 extends Workflow.durable("Order", { version: 2, timeout: Infinity })
  .signal("Approval")
  .store({ total: Schema.Int })
  .state("Pay", Schema.Int, ["Approve", "Review"])
  .state("Approve", Receipt, ["Done"])
  .state("Review", Schema.String, ["Done"])
  .exit("Done")
  .failure(CompensationFailed)
  .start("Pay") {}

const waits = {
  Approve: Order2.wait("Approve", { Approval: ({ to }) => to.Done() }),
  Review: Order2.wait("Review", { Approval: ({ to }) => to.Done() })
}

const migrations = [
  Durable.migrate(Order, Order2, {
    states: { Pay: ({ to }) => to.Review("unpaid"), Approve: ({ to }) => to.Review("paid") }
  })
]

const cancelled = Effect.gen(function* () {
  yield* Effect.andThen(Durable.cancel(Order2, "o"), Effect.exit(Durable.wait(Order2, "o")))
  return [(yield* Durable.get(Order2, "o")).status, (yield* Durable.toUndo(Order2, "o")).length]
})

// The migration has moved the run to another state.
describe("rollbacks after a migration", () => {
  it.live("a task's compensation receives the transition that the task took before the migration", () =>
    Effect.gen(function* () {
      const shop = yield* openShop()
      const before = Order.task("Pay", (c) => Effect.as(shop.bank.pay("card", c), c.to.Approve({ cents: 5 })))
      const Pay = before.undo((c) => shop.refund(c))
      yield* shop.process(Durable.layer(Order.implement({ Pay, Approve })), payOrder)

      const after = Order2.task("Pay", ({ payload, to }) =>
        payload > 0 ? to.Review("new") : to.Approve({ cents: 0 })
      ).undo((c) => shop.refund(c, () => c.result?.payload))
      const layer = Durable.layer(Order2.implement({ Pay: after, ...waits }), { migrations })
      assert.deepStrictEqual(yield* shop.process(layer, cancelled), ["cancelled", 0])
      assert.deepStrictEqual(shop.seen, [{ cents: 5 }])
      shop.bank.check()
    })
  )

  it.live("a branch's compensation receives the payload that the branch originally had", () =>
    Effect.gen(function* () {
      const shop = yield* openShop()
      const before = Order.split("Pay", { card: (c) => shop.bank.pay("card", c) })
        .journal({ card: Schema.Void })
        .undo({ card: (c) => shop.refund(c) })
        .join(Join.all, ({ to }) => to.Approve({ cents: 5 }))
      yield* shop.process(Durable.layer(Order.implement({ Pay: before, Approve })), payOrder)
      const Pay = Order2.split("Pay", { card: () => {} })
        .journal({ card: Schema.Void })
        .undo({ card: (c) => shop.refund(c, () => c.payload) })
        .join(Join.all, ({ payload, to }) => (payload > 0 ? to.Review("new") : to.Approve({ cents: 0 })))
      const layer = Durable.layer(Order2.implement({ Pay, ...waits }), { migrations })
      assert.deepStrictEqual(yield* shop.process(layer, cancelled), ["cancelled", 0])
      assert.deepStrictEqual(shop.seen, [100])
      shop.bank.check()
    })
  )
})
