/** A migration that moves runs to other states preserves their steps to undo. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { untyped } from "../../../../support/loose.ts"
import { Approve, Order, openShop, payOrder, Receipt } from "../shop.ts"

class Order2 extends Workflow.define("Order", { version: 2 })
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
  // A step has one compensation per target state. If the original target has none, the migration's target is used.
  it.live.each([
    [["Approve"], { cents: 5 }],
    [["Approve", "Review"], { cents: 5 }],
    [["Review"], "paid"]
  ] as const)(
    "a rollback prefers the compensation for the transition that a step took before the migration (target states with a compensation: %s)",
    ([targets, payload]) =>
      Effect.gen(function* () {
        const shop = yield* openShop()
        const before = Order.task("Pay", (c) => Effect.as(shop.bank.pay("card", c), c.to.Approve({ cents: 5 })))
        const Pay = before.compensate({ Approve: (c) => shop.refund(c) })
        yield* shop.process(Durable.layer(Order.implement({ Pay, Approve })), payOrder)
        const refund = (c: Parameters<typeof shop.refund>[0] & { readonly payload: unknown }) =>
          shop.refund(c, () => c.payload)
        const cases = Object.fromEntries(targets.map((target) => [target, refund]))
        const after = Order2.task("Pay", ({ payload, to }) =>
          payload > 0 ? to.Review("new") : to.Approve({ cents: 0 })
        ).compensate(untyped<{ Approve: typeof refund }>(cases))
        const layer = Durable.layer(Order2.implement({ Pay: after, ...waits }), { migrations })
        assert.deepStrictEqual(yield* shop.process(layer, cancelled), ["cancelled", 0])
        assert.deepStrictEqual(shop.seen, [payload])
        shop.bank.check()
      })
  )

  it.live("a branch's compensation receives the payload that the branch originally had", () =>
    Effect.gen(function* () {
      const shop = yield* openShop()
      const before = Order.split("Pay", { card: (c) => shop.bank.pay("card", c) })
        .journal({ card: Schema.Void })
        .compensate({ card: (c) => shop.refund(c) })
        .join(Join.all, ({ to }) => to.Approve({ cents: 5 }))
      yield* shop.process(Durable.layer(Order.implement({ Pay: before, Approve })), payOrder)
      const Pay = Order2.split("Pay", { card: () => {} })
        .journal({ card: Schema.Void })
        .compensate({ card: (c) => shop.refund(c, () => c.payload) })
        .join(Join.all, ({ payload, to }) => (payload > 0 ? to.Review("new") : to.Approve({ cents: 0 })))
      const layer = Durable.layer(Order2.implement({ Pay, ...waits }), { migrations })
      assert.deepStrictEqual(yield* shop.process(layer, cancelled), ["cancelled", 0])
      assert.deepStrictEqual(shop.seen, [100])
      shop.bank.check()
    })
  )
})
