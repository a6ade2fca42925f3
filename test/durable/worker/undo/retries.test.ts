/** Neither an operator nor a migration may move a run away from a step that it still has to undo. */
import { assert, it } from "@effect/vitest"
import { Effect, Latch, Layer, Schedule, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { purgeBatch } from "../../../support/purge.ts"
import { Approve, blockAndCancel, Down, Order, openShop, promptly, Receipt, type Shop, start } from "./shop.ts"

class Child extends Workflow.durable("Child", { timeout: Infinity })
  .state("Pay", Schema.Int, ["Approve"])
  .state("Approve", Receipt, ["Done"])
  .exit("Done", Schema.Void, { final: true })
  .failure(CompensationFailed)
  .failure(Down)
  .start("Pay") {}

const receipt = { cents: 1 }

const unlessDown = ({ bank }: Shop) => Effect.suspend(() => (bank.isDown ? Effect.fail(new Down()) : Effect.void))

const calling = () =>
  Order.implement({ Pay: Workflow.call(Child, () => 1, { Done: ({ to }) => to.Approve(receipt) }), Approve })

const child = (shop: Shop) =>
  Child.implement({
    Pay: Child.task("Pay", (c) => Effect.as(shop.bank.pay("card", c), c.to.Approve(receipt))).undo(
      (c) => shop.refund(c),
      promptly
    ),
    Approve: ({ to }) => Effect.as(unlessDown(shop), to.Done())
  })

// The interrupted step still has to be compensated.
it.live(
  "a run becomes `blocked` if a migration would move it to an end state without compensating an interrupted step",
  () =>
    Effect.gen(function* () {
      class Order2 extends Workflow.durable("Order", { version: 2, timeout: Infinity })
        .state("Pay", Schema.Int, ["Done"])
        .exit("Done")
        .failure(CompensationFailed)
        .start("Pay") {}
      const shop = yield* openShop()
      const hasCharged = Latch.makeUnsafe()
      const hanging = Order.task("Pay", (c) =>
        Effect.as(Effect.all([shop.bank.pay("card", c), hasCharged.open, Effect.never]), c.to.Approve(receipt))
      ).undo((c) => shop.refund(c), promptly)
      const before = Durable.layer(Order.implement({ Pay: hanging, Approve }), { shutdownTimeout: 0 })
      yield* shop.process(before, Effect.andThen(start, hasCharged.await))

      const Pay = Order2.task("Pay", ({ to }) => to.Done()).undo((c) => shop.refund(c), promptly)
      const migrations = [
        Durable.migrate(Order, Order2, { states: { Pay: ({ to }) => to.Done(), Approve: ({ to }) => to.Done() } })
      ]
      const operating = Effect.gen(function* () {
        const { reason } = yield* Effect.repeat(Durable.get(Order2, "o"), {
          until: ({ status }) => status !== "running",
          schedule: Schedule.spaced(1),
          times: 5000
        })
        assert.include(reason, "A migration would end the run at 'Done', but state 'Pay' has work that is unfinished")
        const rejection = yield* Effect.flip(Durable.retry(Order2, "o", { from: { Pay: 100 } }))
        assert.include(rejection.message, "would repeat the unfinished work of state 'Pay' under a new key")
        yield* Effect.andThen(Durable.cancel(Order2, "o"), Effect.exit(Durable.wait(Order2, "o")))
      })
      yield* shop.process(Durable.layer(Order2.implement({ Pay }), { migrations }), operating)
      shop.bank.check()
    })
)

// `Durable.resolve` records that the runs were compensated by hand.
it.live(
  "a failed parent and its child can both be purged after an operator calls `Durable.resolve` on the parent",
  () =>
    Effect.gen(function* () {
      const shop = yield* openShop()
      shop.bank.isDown = true
      const operating = Effect.gen(function* () {
        const journal = yield* Durable.Journal
        yield* blockAndCancel
        yield* Durable.resolve(Order, "o", "refunded by hand")
        const purged = (workflow: string) => purgeBatch(journal, workflow, "undone", Number.MAX_SAFE_INTEGER, 10)
        assert.deepStrictEqual([yield* purged("Order"), yield* purged("Child")], [1, 1])
      })
      yield* shop.process(Layer.provide(Durable.layer(calling()), Durable.layer(child(shop))), operating)
      shop.bank.check("card")
    })
)
