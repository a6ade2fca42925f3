/**
 * A failed run is the only record of its outstanding compensations, so it must survive its retention period, the
 * deletion of its parent, and a fork.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { memoryJournal, sqliteJournal } from "../../kinds.ts"
import { Approve, cancelled, Down, define, ended, Order, openShop, payOrder, promptly, type Shop } from "./shop.ts"

class Batch extends define("Batch").start("Pay") {}

const receipt = { cents: 1 }

const options = { keep: { done: "1 hour", failed: "1 hour", cancelled: "1 hour" } } as const

const orders = (shop: Shop) => {
  const Pay = Order.task("Pay", (c) =>
    c.payload > 0 ? Effect.as(shop.bank.pay("card", c), c.to.Approve(receipt)) : Effect.fail(new Down())
  ).undo((c) => c.result && shop.refund(c), promptly)
  return Durable.layer(Order.implement({ Pay, Approve }), options)
}

const advanceFiveHours = Effect.repeat(TestClock.adjust("1 hour"), { times: 5 })

const ids = Effect.map(Durable.list(Order), (runs) => runs.map(({ id }) => id))

const retryRefund = (shop: Shop, id: string) =>
  Effect.gen(function* () {
    shop.bank.isDown = false
    yield* Effect.andThen(Durable.undoAgain(Order, id), Effect.exit(Durable.wait(Order, id)))
  })

describe.each([
  ["memory", memoryJournal],
  ["SQLite", sqliteJournal]
] as const)("retention of runs with outstanding compensations (journal: %s)", (_, journal) => {
  it.effect("a failed run is deleted only once it has no steps left to undo", () =>
    Effect.gen(function* () {
      const shop = yield* openShop(journal)
      shop.bank.isDown = true
      const operating = Effect.gen(function* () {
        assert.deepStrictEqual(yield* Effect.andThen(payOrder, cancelled), ["failed", 1])
        yield* Durable.start(Order, 0, { id: "unpaid", timeout: "1 minute" })
        assert.deepStrictEqual(yield* Effect.andThen(advanceFiveHours, ids), ["o"])
        yield* retryRefund(shop, "o")
        assert.deepStrictEqual(yield* Effect.andThen(advanceFiveHours, ids), [])
      })
      yield* shop.process(orders(shop), operating)
      shop.bank.check()
    })
  )

  it.effect("a terminated run expires only once it is resolved, unlike a refunded or a completed one", () =>
    Effect.gen(function* () {
      const shop = yield* openShop(journal)
      // They are more than retention deletes in one batch, and must not hide the runs that end after them.
      const terminated = Array.from({ length: 110 }, (_, n) => `t-${n}`)
      const Pay = Order.task("Pay", ({ to }) => to.Approve(receipt)).undo(() => {}, promptly)
      const order = Order.implement({
        Pay,
        Approve: ({ input, to }) => (input > 0 ? Effect.as(Effect.never, to.Done()) : to.Done())
      })
      const operating = Effect.gen(function* () {
        for (const id of [...terminated, "refunded"]) {
          yield* Durable.start(Order, 1, { id })
          yield* Durable.wait(Order, id, { until: "Approve" })
          yield* Durable.cancel(Order, id, { compensate: id === "refunded" })
        }
        yield* Durable.wait(Order, yield* Durable.start(Order, 0, { id: "done" }))
        assert.lengthOf(yield* Durable.toUndo(Order, "done"), 1)
        yield* advanceFiveHours
        const remaining = yield* Durable.list(Order, { limit: 200 })
        assert.sameMembers(
          remaining.map(({ id }) => id),
          terminated
        )
        for (const id of terminated) yield* Durable.resolve(Order, id, "test orders")
        assert.deepStrictEqual(yield* Effect.andThen(advanceFiveHours, ids), [])
      })
      yield* shop.process(Durable.layer(order, { keep: { ...options.keep, undone: "1 hour" } }), operating)
    })
  )

  it.effect("a child with a step left to undo is kept after its parent is deleted", () =>
    Effect.gen(function* () {
      const shop = yield* openShop(journal)
      shop.bank.isDown = true
      const batch = Batch.implement({
        Pay: Batch.split("Pay", { one: Workflow.call(Order, () => 1) }).join(Join.allSettled, ({ to }) =>
          to.Approve(receipt)
        ),
        Approve: ({ to }) => to.Done()
      })
      const operating = Effect.gen(function* () {
        const id = yield* Durable.start(Batch, 1)
        const [child] = yield* Effect.repeat(Effect.andThen(TestClock.adjust(10), ids), {
          until: ({ length }) => length > 0,
          times: 5000
        })
        yield* Durable.wait(Order, child!, { until: "Approve" })
        yield* Effect.all([Durable.cancel(Order, child!), Durable.wait(Batch, id), advanceFiveHours])
        assert.deepStrictEqual([yield* Durable.list(Batch), yield* ids], [[], [child]])
        yield* retryRefund(shop, child!)
      })
      yield* shop.process(Layer.provideMerge(Durable.layer(batch, options), orders(shop)), operating)
      shop.bank.check()
    })
  )
})

// The fork does not undo those steps. They stay with the original run.
it.effect("`Durable.fork` is rejected while the original run still has steps to undo", () =>
  Effect.gen(function* () {
    const shop = yield* openShop()
    shop.bank.isDown = true
    const fork = Durable.fork(Order, "o", { from: 0, id: "again", repeat: true })
    const operating = Effect.gen(function* () {
      yield* Effect.all([payOrder, cancelled])
      assert.include((yield* Effect.flip(fork)).message, "Use `undoAgain` or `resolve`")
      assert.deepStrictEqual(yield* ended, ["failed", 1])
      yield* retryRefund(shop, "o")
      shop.bank.check()
      yield* Effect.andThen(fork, Durable.wait(Order, "again", { until: "Approve" }))
      shop.bank.check("card")
    })
    yield* shop.process(orders(shop), operating)
  })
)
