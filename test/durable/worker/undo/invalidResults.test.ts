/**
 * A completed step is undone even if its schema rejects its result, and whatever values its `forEach` item contains.
 */
import { assert, describe, it } from "@effect/vitest"
import { Cause, DateTime, Effect, Exit, Layer, Schema, Stream } from "effect"
import { InvalidPayload, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { z } from "zod"
import { untyped } from "../../../support/loose.ts"
import { memoryJournal, sqliteJournal } from "../../kinds.ts"
import {
  Approve,
  cancelled,
  define,
  ended,
  layerOf,
  Order,
  openShop,
  payOrder,
  Receipt,
  type Shop,
  start
} from "./shop.ts"

class Child extends define("Child").start("Pay") {}

const child = (shop: Shop, receipt: typeof Receipt.Type) =>
  Child.implement({
    Pay: Child.task("Pay", (c) => Effect.as(shop.bank.pay("card", c), c.to.Approve(receipt))).compensate({
      Approve: (c) => shop.refund(c, () => c.payload)
    }),
    Approve: ({ to }) => to.Done()
  })

const split = (shop: Shop, receipt: typeof Receipt.Type) =>
  Order.split("Pay", { card: (c) => Effect.as(shop.bank.pay("card", c), receipt) })

const onward = { cents: 1 }

/** Orders whose `Pay` state charges a card and produces `receipt`, one for each kind of handler. */
const kinds = {
  "a task": (shop, receipt) =>
    layerOf(
      Order.task("Pay", (c) => Effect.as(shop.bank.pay("card", c), c.to.Approve(receipt))).compensate({
        Approve: (c) => shop.refund(c, () => c.payload)
      })
    ),
  "a timer handler": (shop, receipt) =>
    layerOf(
      Order.task("Pay", () => Effect.never)
        .after(1, (c) => Effect.as(shop.bank.pay("card", c), c.to.Approve(receipt)))
        .compensate({ Approve: (c) => shop.refund(c, () => c.payload) })
    ),
  "a branch": (shop, receipt) =>
    layerOf(
      split(shop, receipt)
        .journal({ card: Receipt })
        .compensate({ card: (c) => shop.refund(c, () => c.value) })
        .join(Join.all, ({ to }) => to.Approve(onward))
    ),
  "a branch with `unfinished` and Zod": (shop, receipt) =>
    layerOf(
      split(shop, receipt)
        .journal({ card: z.object({ cents: z.int() }) })
        .compensate({ card: (c) => shop.refund(c, () => c.value) }, { unfinished: true })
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
        .compensate((c) => shop.refund(c, () => c.value))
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
    "the run fails and passes the invalid result to the step's compensation (the result violates: %s)",
    ([, receipt]) =>
      Effect.gen(function* () {
        const shop = yield* openShop()
        assert.deepStrictEqual(yield* shop.process(kind(shop, receipt), Effect.andThen(start, ended)), ["failed", 0])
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
        assert.deepStrictEqual(yield* shop.process(kind(shop, receipt), Effect.andThen(start, ended)), ["failed", 1])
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
      ).compensate({ Approve: (c) => shop.refund(c) })
      const layer = Durable.layer(Order.implement({ Pay, Approve }), { payloadLimit: total > 1 ? 8 : 100 })
      assert.deepStrictEqual(yield* shop.process(layer, Effect.andThen(start, ended)), ["failed", 0])
      assert.deepStrictEqual(shop.seen, ["refund"])
    })
)

// This holds for both durable and in-memory runs.
it.live("a branch or `forEach` item is compensated if the workflow's `check` option finds its result invalid", () =>
  Effect.gen(function* () {
    const shop = yield* openShop()
    const receipt = invalidReceipts["a rule"]
    const branch = split(shop, receipt)
      .journal({ card: Receipt })
      .compensate({ card: (c) => shop.refund(c) })
    const item = Order.forEach(
      "Pay",
      () => [1],
      (c) => Effect.as(shop.bank.pay("card", c), receipt)
    )
      .journal(Receipt)
      .compensate((c) => shop.refund(c))
    const orders = [
      Order.implement({ Pay: branch.join(Join.all, ({ to }) => to.Approve(onward)), Approve }, { check: true }),
      Order.implement({ Pay: item.join(Join.all, ({ to }) => to.Approve(onward)), Approve }, { check: true })
    ] as const
    const exits = [
      yield* Effect.exit(orders[0].run(1)),
      yield* Effect.exit(orders[1].run(1)),
      yield* Effect.exit(shop.process(Durable.layer(orders[0]), Order.run(1)))
    ]
    for (const exit of exits) assert.instanceOf(Exit.isFailure(exit) && Cause.squash(exit.cause), InvalidPayload)
    assert.lengthOf(shop.seen, 3)
    shop.bank.check()
  })
)

// A compensation that does not read the result still works.
it.live("a compensation fails after a restart if it reads a step result that could not be serialized", () =>
  Effect.gen(function* () {
    const shop = yield* openShop()
    const receipt = untyped<typeof Receipt.Type>({ cents: new WeakMap() })
    shop.bank.isDown = true
    yield* shop.process(kinds["a branch"](shop, receipt), Effect.andThen(start, ended))
    shop.bank.isDown = false
    const again = Effect.andThen(Durable.undoAgain(Order, "o"), ended)
    assert.deepStrictEqual(yield* shop.process(kinds["a branch"](shop, receipt), again), ["failed", 1])
    const byKey = split(shop, receipt)
      .journal({ card: Receipt })
      .compensate({ card: (c) => shop.refund(c) })
      .join(Join.all, ({ to }) => to.Approve(onward))
    assert.deepStrictEqual(yield* shop.process(layerOf(byKey), again), ["failed", 0])
    shop.bank.check()
  })
)

// The run fails without a rollback, so the first payment is still in place when the operator retries.
it.live("retrying a run does not duplicate the side effect of a branch whose result failed schema validation", () =>
  Effect.gen(function* () {
    const shop = yield* openShop()
    const Pay = split(shop, invalidReceipts["a rule"])
      .journal({ card: Receipt })
      .compensate({ card: (c) => shop.refund(c) })
      .join(Join.all, ({ to }) => to.Approve(onward))
    const keeping = layerOf(Pay, { rollback: () => false })
    assert.deepStrictEqual(yield* shop.process(keeping, Effect.andThen(start, ended)), ["failed", 1])
    const mended = kinds["a branch"](shop, onward)
    yield* shop.process(
      mended,
      Effect.andThen(Durable.retry(Order, "o"), Durable.wait(Order, "o", { until: "Approve" }))
    )
    shop.bank.check("card")
    assert.deepStrictEqual(yield* shop.process(mended, cancelled), ["cancelled", 0])
    assert.deepStrictEqual(shop.seen, [onward])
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
        .compensate((c) => shop.refund(c, () => read(c.item)))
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

  it.live.each([{ id: "a" }, { due: new Date(7) }])(
    "a compensation can read a property that was added to an item during processing (original item: %o)",
    (row) =>
      Effect.map(
        undoing<object & { note?: string }>(
          () => ({ ...row }),
          (item) => [item.note, { ...item }]
        ),
        (result) => assert.deepStrictEqual(result, ["cancelled", 0, ["sent", row]])
      )
  )
})
