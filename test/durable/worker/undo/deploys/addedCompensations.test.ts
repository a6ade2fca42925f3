/**
 * A compensation that a deploy adds also undoes steps that completed before the deploy. If it cannot, the run fails and
 * says so.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { addedCompensationsNoteName } from "../../../../../src/durable/journal/storedNames.ts"
import type { Context } from "../../../Bank.ts"
import { memoryJournal, sqliteJournal } from "../../../kinds.ts"
import {
  Approve,
  blockOrder,
  cancelled,
  Down,
  define,
  ended,
  layerOf,
  Order,
  openShop,
  payOrder,
  promptly,
  type Shop
} from "../shop.ts"

class Child extends define("Child").start("Pay") {}

const receipt = { cents: 5 }

const task = (shop: Shop) => Order.task("Pay", (c) => Effect.as(shop.bank.pay("card", c), c.to.Approve(receipt)))

const refunding =
  (shop: Shop) => (c: Parameters<Shop["refund"]>[0] & { readonly result: { readonly payload: unknown } | undefined }) =>
    c.result && shop.refund(c, () => c.result?.payload)

const failing = () => Order.task("Pay", ({ to }) => Effect.as(Effect.fail(new Down()), to.Approve(receipt)))

const paying = (shop: Shop) => (c: Context) => shop.bank.pay("card", c)

const split = (shop: Shop) => Order.split("Pay", { card: paying(shop) })

const items = (shop: Shop) => Order.forEach("Pay", () => ["a", "b"], paying(shop))

const join = <A>({ to }: { readonly to: { readonly Approve: (payload: typeof receipt) => A } }) => to.Approve(receipt)

const withChild = (shop: Shop, hasRefund: boolean) => {
  const Pay = Child.task("Pay", (c) => Effect.as(shop.bank.pay("card", c), c.to.Approve(receipt)))
  const refunded = Child.implement({ Pay: Pay.undo(refunding(shop), promptly), Approve: ({ to }) => to.Done() })
  return Layer.provide(
    Durable.layer(
      Order.implement({ Pay: Workflow.call(Child, () => 1, { Done: ({ to }) => to.Approve(receipt) }), Approve })
    ),
    Durable.layer(hasRefund ? refunded : Child.implement({ Pay, Approve: ({ to }) => to.Done() }))
  )
}

type Deploy = (shop: Shop) => readonly [before: ReturnType<typeof layerOf>, after: ReturnType<typeof layerOf>]

const both = (before: object, after: object) => [layerOf(before), layerOf(after)] as const

const refundOfCard = (shop: Shop) => ({ card: (c: Parameters<Shop["refund"]>[0]) => shop.refund(c) })

/** Pairs of deploys, each followed by the values that the added compensations receive. */
const undone: Readonly<Record<string, readonly [Deploy, ...seen: ReadonlyArray<unknown>]>> = {
  "a task": [(shop) => both(task(shop), task(shop).undo(refunding(shop), promptly)), receipt],
  "a task with a catch": [
    (shop) =>
      both(
        task(shop).timeout("1 hour").catch(join),
        task(shop).timeout("1 hour").undo(refunding(shop), promptly).catch(join)
      ),
    receipt
  ],
  "a wait": [
    (shop) => {
      const wait = Order.wait("Pay", { Approval: join }).after(1, (c) =>
        Effect.as(shop.bank.pay("card", c), c.to.Approve(receipt))
      )
      return both(wait, wait.undo(refunding(shop), promptly))
    },
    receipt
  ],
  "a branch without `.journal`": [
    (shop) =>
      both(
        split(shop).join(Join.all, join),
        split(shop).journal({ card: Schema.Void }).undo(refundOfCard(shop), promptly).join(Join.all, join)
      ),
    "refund"
  ],
  "stored items": [
    (shop) => {
      const stored = items(shop).journal(Schema.Void)
      return both(
        stored.join(Join.all, join),
        stored.undo((c) => shop.refund(c, () => c.item), promptly).join(Join.all, join)
      )
    },
    "b",
    "a"
  ],
  "a child": [(shop) => [withChild(shop, false), withChild(shop, true)], receipt]
}

describe.each([
  ["memory", memoryJournal],
  ["SQLite", sqliteJournal]
] as const)("a compensation added by a deploy (journal: %s)", (_, journal) => {
  it.live.each(Object.entries(undone))(
    "cancelling a run undoes work from before the deploy exactly once (work done by: %s)",
    ([, [deploy, ...seen]]) =>
      Effect.gen(function* () {
        const shop = yield* openShop(journal)
        const [before, after] = deploy(shop)
        yield* shop.process(before, payOrder)
        const operating = Effect.gen(function* () {
          assert.strictEqual((yield* Durable.toUndo(Order, "o")).length, seen.length)
          assert.deepStrictEqual(yield* cancelled, ["cancelled", 0])
          assert.deepStrictEqual(shop.seen, seen)
          shop.bank.check()
        })
        yield* shop.process(after, operating)
      })
  )
})

it.live(
  "a rollback uses a compensation that was deployed between the cancellation request and the start of the rollback",
  () =>
    Effect.gen(function* () {
      const shop = yield* openShop()
      const [before, after] = undone["a task"]![0](shop)
      yield* shop.process(before, payOrder)
      yield* shop.process(Durable.client(Order), Durable.cancel(Order, "o"))
      shop.bank.isDown = true
      assert.deepStrictEqual(yield* shop.process(after, ended), ["failed", 1])
      shop.bank.isDown = false
      assert.deepStrictEqual(yield* shop.process(after, Effect.andThen(Durable.undoAgain(Order, "o"), ended)), [
        "failed",
        0
      ])
      assert.deepStrictEqual(shop.seen, [receipt])
    })
)

// A `catch`, a timer or an operator moved the run past the task.
it.live("a newly deployed compensation gets no result for a task that never completed", () =>
  Effect.gen(function* () {
    const hanging = Order.task("Pay", ({ to }) => Effect.as(Effect.never, to.Approve(receipt)))
    const moved = Effect.all([blockOrder, Durable.retry(Order, "o", { from: { Approve: receipt } })])
    const shops = [yield* openShop(), yield* openShop(), yield* openShop()] as const
    yield* shops[0].process(layerOf(failing().catch(join)), payOrder)
    yield* shops[1].process(layerOf(hanging.after(1, join)), payOrder)
    yield* shops[2].process(layerOf(failing()), moved)
    for (const shop of shops) {
      const Pay = failing().undo(refunding(shop), promptly).catch(join).after(1, join)
      assert.deepStrictEqual(yield* shop.process(layerOf(Pay), cancelled), ["cancelled", 0])
      assert.deepStrictEqual(shop.seen, [])
    }
  })
)

// The run is cancelled after a deploy has added a compensation to a step that already ran.
// In each case, the run fails and leaves the step for an operator to undo.
describe("adding compensations to already executed steps", () => {
  const asking = Effect.gen(function* () {
    assert.deepStrictEqual(yield* cancelled, ["failed", 1])
    assert.include((yield* Durable.get(Order, "o")).reason, "State 'Pay' has got a compensation since step 0")
    yield* Durable.resolve(Order, "o", "refunded by hand")
  })

  // The old code had no `.journal`, so the new compensation has no items to work with.
  it.live("a `forEach` needs manual compensation if the old code did not save its items", () =>
    Effect.gen(function* () {
      const shop = yield* openShop()
      yield* shop.process(layerOf(items(shop).join(Join.all, join)), payOrder)
      const Pay = items(shop)
        .journal(Schema.Void)
        .undo((c) => shop.refund(c), promptly)
        .join(Join.all, join)
      yield* shop.process(layerOf(Pay), asking)
    })
  )

  // The timer's handler did the work, and the new compensation belongs to the task.
  it.live("a step needs manual compensation if its timer handler did the work instead of its task", () =>
    Effect.gen(function* () {
      const shop = yield* openShop()
      const Pay = Order.task("Pay", () => Effect.never).after(1, (c) =>
        Effect.as(shop.bank.pay("card", c), c.to.Approve(receipt))
      )
      yield* shop.process(layerOf(Pay), payOrder)
      yield* shop.process(layerOf(Pay.undo(refunding(shop), promptly)), asking)
    })
  )

  it.live("a step needs manual compensation if that part of the run's history was deleted", () =>
    Effect.gen(function* () {
      const shop = yield* openShop()
      const [before, after] = undone["a task"]![0](shop)
      const trim = Effect.gen(function* () {
        const journal = yield* Durable.Journal
        assert.strictEqual(yield* journal.trim((yield* journal.find("Order", "o"))!.key, 1, 1), 1)
      })
      yield* shop.process(before, Effect.andThen(payOrder, trim))
      yield* shop.process(after, asking)
    })
  )

  // The task may have succeeded, or its error may have been caught.
  it.live("a step needs manual compensation if its outcome is unknown", () =>
    Effect.gen(function* () {
      const shop = yield* openShop()
      const [before, after] = undone["a task with a catch"]![0](shop)
      const unmarked = Effect.flatMap(Durable.Journal, (journal) =>
        journal.note(addedCompensationsNoteName("Order"), JSON.stringify({ all: [], markedSince: Date.now() }))
      )
      yield* shop.process(before, Effect.andThen(payOrder, unmarked))
      yield* shop.process(after, asking)
    })
  )
})

it.live(
  "a rollback fails if a deploy has removed a needed compensation, and succeeds once the compensation is restored",
  () =>
    Effect.gen(function* () {
      for (const name of ["a task", "stored items", "a child"]) {
        const shop = yield* openShop()
        const [without, withRefund] = undone[name]![0](shop)
        yield* shop.process(withRefund, payOrder)
        const [status] = yield* shop.process(without, cancelled)
        assert.strictEqual(status, "failed")
        yield* shop.process(withRefund, Effect.andThen(Durable.undoAgain(Order, "o"), ended))
        shop.bank.check()
      }
    })
)
