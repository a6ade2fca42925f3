/** Neither an operator nor a migration may move a run away from a step that it still has to undo. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Latch, Layer, Schedule, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Approve, Down, ended, layerOf, Order, openShop, Receipt, type Shop, start } from "./shop.ts"

class Child extends Workflow.define("Child")
  .state("Pay", Schema.Int, ["Approve"])
  .state("Approve", Receipt, ["Done"])
  .exit("Done", Schema.Void, { final: true })
  .failure(CompensationFailed)
  .failure(Down)
  .start("Pay") {}

const receipt = { cents: 1 }

const unlessDown = ({ bank }: Shop) => Effect.suspend(() => (bank.isDown ? Effect.fail(new Down()) : Effect.void))

const charging = (shop: Shop) =>
  Order.task("Pay", (c) =>
    Effect.as(Effect.andThen(shop.bank.pay("card", c), unlessDown(shop)), c.to.Approve(receipt))
  ).compensate({}, { unfinished: (c) => shop.refund(c) })

const calling = () =>
  Order.implement({ Pay: Workflow.call(Child, () => 1, { Done: ({ to }) => to.Approve(receipt) }), Approve })

const child = (shop: Shop) =>
  Child.implement({
    Pay: Child.task("Pay", (c) => Effect.as(shop.bank.pay("card", c), c.to.Approve(receipt))).compensate({
      Approve: (c) => shop.refund(c)
    }),
    Approve: ({ to }) => Effect.as(unlessDown(shop), to.Done())
  })

/** Orders that charge, fail in the same state, and cannot refund while the bank is down. */
const kinds = {
  "unfinished work": (shop: Shop) => layerOf(charging(shop)),
  "a branch": (shop: Shop) =>
    layerOf(
      Order.split("Pay", { card: (c) => shop.bank.pay("card", c) })
        .journal({ card: Schema.Void })
        .compensate({ card: (c) => shop.refund(c) })
        .join(Join.all, ({ to }) => Effect.as(unlessDown(shop), to.Approve(receipt)))
    ),
  "a durable child": (shop: Shop) => Layer.provide(Durable.layer(calling()), Durable.layer(child(shop))),
  "a child in memory": (shop: Shop) => Layer.provide(Durable.layer(calling()), Workflow.layer(child(shop)))
}

const atApproval = Durable.wait(Order, "o", { until: "Approve" })

describe.each(Object.entries(kinds))("retrying after a failed compensation (step: %s)", (_, kind) => {
  it.live.each([{ from: { Pay: 100 } }, { visit: 0 }])(
    "an operator cannot choose a step to restart the run from until the compensation succeeds (retry options: %o)",
    (options) =>
      Effect.gen(function* () {
        const shop = yield* openShop()
        shop.bank.isDown = true
        const retry =
          "from" in options
            ? Durable.retry(Order, "o", { from: options.from! })
            : Durable.retry(Order, "o", { visit: 0 })
        const operating = Effect.gen(function* () {
          assert.deepStrictEqual(yield* Effect.andThen(start, ended), ["failed", 1])
          shop.bank.isDown = false
          assert.include((yield* Effect.flip(retry)).message, "Use `undoAgain` or `resolve` first")
          assert.deepStrictEqual(yield* Effect.andThen(Durable.undoAgain(Order, "o"), ended), ["failed", 0])
          yield* Effect.andThen(retry, atApproval)
        })
        yield* shop.process(kind(shop), operating)
        shop.bank.check("card")
      })
  )
})

// The operator calls `Durable.retry` without options.
it.live("retrying a failed run does not duplicate a side effect that the rollback failed to compensate", () =>
  Effect.gen(function* () {
    for (const kind of [kinds["unfinished work"], kinds["a branch"], kinds["a child in memory"]]) {
      const shop = yield* openShop()
      shop.bank.isDown = true
      yield* shop.process(kind(shop), Effect.andThen(start, ended))
      shop.bank.isDown = false
      yield* shop.process(kind(shop), Effect.andThen(Durable.retry(Order, "o"), atApproval))
      shop.bank.check("card")
    }
  })
)

// The interrupted step still has to be compensated.
it.live(
  "a run becomes `blocked` if a migration would move it to an end state without compensating an interrupted step",
  () =>
    Effect.gen(function* () {
      class Order2 extends Workflow.define("Order", { version: 2 })
        .state("Pay", Schema.Int, ["Done"])
        .exit("Done")
        .failure(CompensationFailed)
        .start("Pay") {}
      const shop = yield* openShop()
      const hasCharged = Latch.makeUnsafe()
      const hanging = Order.task("Pay", (c) =>
        Effect.as(Effect.all([shop.bank.pay("card", c), hasCharged.open, Effect.never]), c.to.Approve(receipt))
      ).compensate({}, { unfinished: (c) => shop.refund(c) })
      const before = Durable.layer(Order.implement({ Pay: hanging, Approve }), { shutdownTimeout: 0 })
      yield* shop.process(before, Effect.andThen(start, hasCharged.await))

      const Pay = Order2.task("Pay", ({ to }) => to.Done()).compensate({}, { unfinished: (c) => shop.refund(c) })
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

// Older Sluice releases stored such a run as `cancelled`, which the test simulates.
it.live(
  "a terminated run cannot be retried until an operator marks its pending compensations as done with `Durable.resolve`",
  () =>
    Effect.gen(function* () {
      const shop = yield* openShop()
      shop.bank.isDown = true
      const operating = Effect.gen(function* () {
        yield* Effect.andThen(start, ended)
        const journal = yield* Durable.Journal
        const run = (yield* journal.find("Order", "o"))!
        yield* journal.revise({ run: run.key, seq: 0, standing: { ...run, status: "cancelled", reason: undefined } }, [
          "failed"
        ])
        shop.bank.isDown = false
        const rejection = yield* Effect.flip(Durable.retry(Order, "o", { visit: 0 }))
        assert.include(rejection.message, "Undo them by hand, and use `resolve` first")
        yield* Durable.resolve(Order, "o", "refunded by hand")
        yield* Effect.andThen(Durable.retry(Order, "o", { visit: 0 }), atApproval)
      })
      yield* shop.process(kinds["unfinished work"](shop), operating)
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
        yield* Effect.andThen(start, ended)
        yield* Durable.resolve(Order, "o", "refunded by hand")
        const purged = (workflow: string) => journal.purge(workflow, "undone", Number.MAX_SAFE_INTEGER, 10)
        assert.deepStrictEqual([yield* purged("Order"), yield* purged("Child")], [1, 1])
      })
      yield* shop.process(kinds["a durable child"](shop), operating)
      shop.bank.check("card")
    })
)
