/**
 * A completed step is undone even if its schema rejects its result, and whatever values its `forEach` item contains.
 */
import { assert, describe, it } from "@effect/vitest"
import { Cause, DateTime, Effect, Exit, Layer, Schema, Stream } from "effect"
import { InvalidPayload, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { z } from "zod"
import { inMemoryLayer } from "../../../support/bothWays.ts"
import { untyped } from "../../../support/loose.ts"
import type { Context } from "../../Bank.ts"
import { memoryJournal, sqliteJournal } from "../../kinds.ts"
import {
  Approve,
  blockAndCancel,
  cancelled,
  define,
  ended,
  layerOf,
  Order,
  openShop,
  payOrder,
  promptly,
  Receipt,
  type Shop
} from "./shop.ts"

class Child extends define("Child").start("Pay") {}

const child = (shop: Shop, receipt: typeof Receipt.Type) =>
  Child.implement({
    Pay: Child.task("Pay", (c) => Effect.as(shop.bank.pay("card", c), c.to.Approve(receipt))).undo(
      (c) => shop.refund(c, () => c.result?.payload),
      promptly
    ),
    Approve: ({ to }) => to.Done()
  })

const split = (shop: Shop, receipt: typeof Receipt.Type) =>
  Order.split("Pay", { card: (c) => Effect.as(shop.bank.pay("card", c), receipt) })

const onward = { cents: 1 }

/** Orders whose `Pay` state charges a card and produces `receipt`, one for each kind of handler. */
const kinds = {
  "a task": (shop, receipt) =>
    layerOf(
      Order.task("Pay", (c) => Effect.as(shop.bank.pay("card", c), c.to.Approve(receipt))).undo(
        (c) => shop.refund(c, () => c.result?.payload),
        promptly
      )
    ),
  "a timer handler": (shop, receipt) =>
    layerOf(
      Order.wait("Pay", { Approval: ({ stay }) => stay() })
        .after(1, (c) => Effect.as(shop.bank.pay("card", c), c.to.Approve(receipt)))
        .undo((c) => shop.refund(c, () => c.result?.payload), promptly)
    ),
  "a branch": (shop, receipt) =>
    layerOf(
      split(shop, receipt)
        .journal({ card: Receipt })
        .undo({ card: (c) => shop.refund(c, () => c.result) }, promptly)
        .join(Join.all, ({ to }) => to.Approve(onward))
    ),
  "a branch with Zod": (shop, receipt) =>
    layerOf(
      split(shop, receipt)
        .journal({ card: z.object({ cents: z.int() }) })
        .undo({ card: (c) => shop.refund(c, () => c.result) }, promptly)
        .join(Join.allSettled, ({ to }) => to.Approve(onward))
    ),
  "an async item": (shop, receipt) =>
    layerOf(
      Order.forEach(
        "Pay",
        () => ["card"],
        async (c) => Effect.runSync(Effect.as(shop.bank.pay("card", c), receipt))
      )
        .journal(Receipt)
        .undo((c) => shop.refund(c, () => c.result), promptly)
        .join(Join.all, ({ to }) => to.Approve(onward))
    ),
  "a durable child": (shop, receipt) =>
    Layer.provide(
      Durable.layer(
        Order.implement({ Pay: Workflow.call(Child, () => 1, { Done: ({ to }) => to.Approve(onward) }), Approve })
      ),
      Durable.layer(child(shop, receipt))
    )
} satisfies Record<string, (shop: Shop, receipt: typeof Receipt.Type) => unknown>

const invalidReceipts = {
  "a rule": { cents: 19.99 * 100 },
  "a type": untyped<typeof Receipt.Type>({ cents: 1999n, at: new Date(5) })
}

describe.each(Object.entries(kinds))("step results that fail schema validation (kind of step: %s)", (_, kind) => {
  it.live.each(Object.entries(invalidReceipts))(
    "a blocked run that is cancelled passes the invalid result to the step's compensation (the result violates: %s)",
    ([, receipt]) =>
      Effect.gen(function* () {
        const shop = yield* openShop()
        assert.deepStrictEqual(yield* shop.process(kind(shop, receipt), blockAndCancel), ["cancelled", 0])
        assert.deepStrictEqual(shop.seen, [receipt])
        shop.bank.check()
      })
  )

  // The first rollback fails, and an operator retries it in a new process.
  it.live.each(Object.entries(invalidReceipts))(
    "a compensation still receives the invalid result after a restart (the result violates: %s)",
    ([name, receipt]) =>
      Effect.gen(function* () {
        const shop = yield* openShop(name === "a rule" ? memoryJournal : sqliteJournal)
        shop.bank.isDown = true
        assert.deepStrictEqual(yield* shop.process(kind(shop, receipt), blockAndCancel), ["failed", 1])
        shop.bank.isDown = false
        const again = Effect.andThen(Durable.undoAgain(Order, "o"), ended)
        assert.deepStrictEqual(yield* shop.process(kind(shop, receipt), again), ["failed", 0])
        assert.deepStrictEqual(shop.seen, [receipt])
        shop.bank.check()
      })
  )
})

it.live.each([0.5, 1e9])(
  "a task's compensation runs if the task writes an invalid or oversized value to the store (value: %s)",
  (total) =>
    Effect.gen(function* () {
      const shop = yield* openShop()
      const Pay = Order.task("Pay", (c) =>
        Effect.as(Effect.andThen(shop.bank.pay("card", c), c.store.set("total", total)), c.to.Approve({ cents: 1 }))
      ).undo((c) => shop.refund(c), promptly)
      const layer = Durable.layer(Order.implement({ Pay, Approve }), { payloadLimit: total > 1 ? 8 : 100 })
      assert.deepStrictEqual(yield* shop.process(layer, blockAndCancel), ["cancelled", 0])
      assert.deepStrictEqual(shop.seen, ["refund"])
    })
)

it.live.each([false, true])(
  "a branch or `forEach` item is compensated if the workflow's `check` option finds its result invalid (durable: %s)",
  (isDurable) =>
    Effect.gen(function* () {
      const Checked = isDurable ? Order : define("Order", false).start("Pay")
      for (const form of ["branch", "item"]) {
        const shop = yield* openShop()
        const pay = (c: Context) => Effect.as(shop.bank.pay("card", c), invalidReceipts["a rule"])
        const branch = Checked.split("Pay", { card: pay })
          .journal({ card: Receipt })
          .undo({ card: (c) => shop.refund(c) }, promptly)
          .join(Join.all, ({ to }) => to.Approve(onward))
        const item = Checked.forEach("Pay", () => [1], pay)
          .journal(Receipt)
          .undo((c) => shop.refund(c), promptly)
          .join(Join.all, ({ to }) => to.Approve(onward))
        const order = Checked.implement(
          { Pay: form === "item" ? item : untyped<typeof item>(branch), Approve: ({ to }) => to.Done() },
          { check: true }
        )
        if (isDurable) yield* shop.process(Durable.layer(order), blockAndCancel)
        else {
          const exit = yield* Effect.exit(Effect.provide(Checked.run(1), inMemoryLayer(order)))
          assert.instanceOf(Exit.isFailure(exit) && Cause.squash(exit.cause), InvalidPayload)
        }
        assert.lengthOf(shop.seen, 1)
        shop.bank.check()
      }
    })
)

// A compensation that does not read the result still works.
it.live("a compensation fails after a restart if it reads a step result that could not be serialized", () =>
  Effect.gen(function* () {
    const shop = yield* openShop()
    const receipt = untyped<typeof Receipt.Type>({ cents: new WeakMap() })
    shop.bank.isDown = true
    yield* shop.process(kinds["a branch"](shop, receipt), blockAndCancel)
    shop.bank.isDown = false
    const again = Effect.andThen(Durable.undoAgain(Order, "o"), ended)
    assert.deepStrictEqual(yield* shop.process(kinds["a branch"](shop, receipt), again), ["failed", 1])
    const byKey = split(shop, receipt)
      .journal({ card: Receipt })
      .undo({ card: (c) => shop.refund(c) }, promptly)
      .join(Join.all, ({ to }) => to.Approve(onward))
    assert.deepStrictEqual(yield* shop.process(layerOf(byKey), again), ["failed", 0])
    shop.bank.check()
  })
)

// After a restart, the compensation receives the copy of the item that is stored in the journal.
describe("compensation of streamed `forEach` items", () => {
  const undoing = <Item extends object>(make: () => Item, read: (item: Item) => unknown) =>
    Effect.gen(function* () {
      const shop = yield* openShop()
      const Pay = Order.forEach(
        "Pay",
        () => Stream.make(make()),
        (c) => Effect.map(shop.bank.pay("card", c), () => void Object.assign(c.item, { note: "sent" })),
        { name: () => "row" }
      )
        .journal(Schema.Void)
        .undo((c) => shop.refund(c, () => read(c.item)), promptly)
        .join(Join.all, ({ to }) => to.Approve(onward))
      yield* shop.process(layerOf(Pay), payOrder)
      return [...(yield* shop.process(layerOf(Pay), cancelled)), ...shop.seen]
    })

  const rows = {
    plain: () => ({ id: "a" }),
    "with dates": () => ({ due: new Date(7), at: DateTime.makeUnsafe(8), note: undefined }),
    "with numbers": () => ({ id: 5n, rates: [Number.NaN, -0, 1.5], blob: Buffer.from("ab"), bytes: Uint8Array.of(1) }),
    "with collections": () => ({ tags: new Set(["a"]), sums: new Map([[1, { at: new Date(1) }]]), pair: ["lost"] })
  }

  it.live.each(Object.entries(rows))(
    "after a restart, the compensation receives the item as the stream emitted it (item: %s)",
    ([, make]) =>
      Effect.map(
        undoing<object>(make, (item) => item),
        (result) => assert.deepStrictEqual(result, ["cancelled", 0, make()])
      )
  )
})
