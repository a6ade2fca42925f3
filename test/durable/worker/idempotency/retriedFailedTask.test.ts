/**
 * When a failed run is retried, the task in which it failed keeps its idempotency key even if its payload has changed,
 * unless its state is part of a loop.
 */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { untyped } from "../../../support/loose.ts"
import { assertBlocked, ends, Failure, minute, Office, options } from "../office.ts"

const define = (version: number) =>
  Workflow.define("Order", { version })
    .failure(Failure)
    .state("Charge", Schema.Void, ["Ship"])
    .state("Ship", Schema.Int, ["Done"])
    .exit("Done")
    .start("Charge")

const Order = define(1)

/** Each charge passes a new receipt number to `Ship`. The carrier accepts the parcel, but its response is lost. */
class Shop extends Office {
  override readonly failing = new Set(["parcel"])
  receipts = 0
  delay = 0

  ship(definition = Order) {
    return definition.task("Ship", (c) => Effect.as(this.pay("parcel", c), c.to.Done()))
  }

  order(Ship: object = this.ship(), definition = Order) {
    const { refund } = this.bank
    return definition.implement({
      Charge: definition
        .task("Charge", (c) =>
          Effect.as(
            this.pay("charge", c),
            this.delay ? c.to.Ship.after(this.delay, ++this.receipts) : c.to.Ship(++this.receipts)
          )
        )
        .compensate({ Ship: refund }, { unfinished: refund }),
      Ship: untyped<ReturnType<Shop["ship"]>>(Ship)
    })
  }

  layer(Ship?: object) {
    return Durable.layer(this.order(Ship), options)
  }

  check(warnings: number): void {
    this.bank.check("charge", "parcel")
    assert.lengthOf(
      this.warnings.filter((text) => text.includes("state 'Ship' under its earlier idempotency key")),
      warnings
    )
  }
}

const settled = Effect.andThen(minute, Durable.get(Order, "o"))
const started = Durable.start(Order, undefined, { id: "o" })
const retried = Effect.andThen(Durable.retry(Order, "o"), settled)

const afterOutage = Effect.fnUntraced(function* (shop: Shop, Ship?: object) {
  yield* shop.process(shop.layer(Ship), started)
  shop.failing.clear()
  return yield* shop.process(shop.layer(Ship), retried)
})

// The retry repeats the compensated first step, which passes a new payload to the failed task.
// The number in each row is how many warnings are expected.
it.effect.each<[string, number, (shop: Shop) => object]>([
  ["a task", 1, (shop) => shop.ship()],
  [
    "a task with policies",
    1,
    (shop) => shop.ship().timeout(5000).retry({ times: 2 }).compensate({ Done: shop.bank.refund })
  ],
  [
    "an async task that reads its key twice",
    1,
    (shop) =>
      Order.task("Ship", async (c) => {
        Effect.runSync(Effect.andThen(shop.pay("parcel", c), shop.pay("parcel", c)))
        return c.to.Done()
      })
  ],
  [
    "a task that builds its own key",
    0,
    (shop) =>
      Order.task("Ship", ({ to }) => Effect.as(shop.pay("parcel", { run: { idempotencyKey: "own" } }), to.Done()))
  ],
  [
    "a task with `unfinished`",
    0,
    (shop) => shop.ship().compensate({ Done: shop.bank.refund }, { unfinished: shop.bank.refund })
  ]
])(
  "a failed task does not duplicate its side effect when a retried run gives the task a different payload (task: %s)",
  ([, warnings, Ship]) =>
    Effect.gen(function* () {
      const shop = new Shop()
      assert.strictEqual((yield* afterOutage(shop, Ship(shop))).status, "done")
      shop.check(warnings)
    })
)

it.effect("`Durable.retry` does not warn about reusing an idempotency key if the payload is unchanged", () =>
  Effect.gen(function* () {
    const shop = new Shop()
    yield* shop.process(shop.layer(), started)
    shop.failing.clear()
    shop.receipts = 0
    yield* shop.process(shop.layer(), retried)
    shop.check(0)
  })
)

it.effect("a failed task keeps its idempotency key across several unsuccessful retries of the run", () =>
  Effect.gen(function* () {
    const shop = new Shop()
    const retry = Effect.map(shop.process(shop.layer(), retried), ({ state, status }) => `${status} in ${state}`)
    yield* shop.process(shop.layer(), started)
    assert.strictEqual(yield* retry, "failed in Ship")
    shop.failing.add("charge")
    assert.strictEqual(yield* retry, "failed in Charge")
    shop.failing.clear()
    assert.strictEqual(yield* retry, "done in Done")
    shop.check(2)
  })
)

// The process ends after `Durable.retry`, before the run reaches the failed task again.
it.effect.each(ends)(
  "a failed task keeps its idempotency key when the process restarts while the run is being retried (kind of shutdown: %s)",
  (end) =>
    Effect.gen(function* () {
      const shop = new Shop()
      yield* shop.process(shop.layer(), started)
      shop.failing.clear()
      shop.delay = 150_000
      assert.strictEqual((yield* shop.process(shop.layer(), retried, end)).status, "waiting")
      assert.strictEqual((yield* shop.process(shop.layer(), settled)).status, "done")
      shop.check(1)
    })
)

it.effect("the failed task keeps its idempotency key when the run is retried after a new version is deployed", () =>
  Effect.gen(function* () {
    const [shop, Next] = [new Shop(), define(2)]
    yield* shop.process(shop.layer(), started)
    shop.failing.clear()
    const layer = Durable.layer(shop.order(shop.ship(Next), Next), {
      migrations: [Durable.migrate(Order, untyped<never>(Next), untyped<never>({}))]
    })
    yield* shop.process(layer, Durable.retry(Next, "o"))
    shop.check(1)
  })
)

it.effect("retrying a durable child workflow reuses the idempotency key of the child's failed task", () =>
  Effect.gen(function* () {
    const shop = new Shop()
    const Cart = Workflow.define("Cart").failure(Failure).state("Buy", Schema.Void, ["Done"]).exit("Done").start("Buy")
    const Buy = Cart.task(
      "Buy",
      Workflow.call(Order, () => undefined, { Done: ({ to }) => to.Done() })
    ).retry({ times: 3 })
    const Ship = Order.task("Ship", (c) => {
      if (c.payload === 3) shop.failing.clear()
      return Effect.as(shop.pay("parcel", c), c.to.Done())
    })
    const buying = Effect.andThen(
      Durable.start(Cart, undefined, { id: "c" }),
      Effect.andThen(minute, Durable.get(Cart, "c"))
    )
    const cart = yield* shop.process(Layer.provide(Durable.layer(Cart.implement({ Buy })), shop.layer(Ship)), buying)
    assert.strictEqual(cart.status, "done")
    shop.check(2)
  })
)

it.effect("a retried run becomes `blocked` if the `split` state that failed now gets a different payload", () =>
  Effect.gen(function* () {
    const shop = new Shop()
    const Ship = Order.split("Ship", { parcel: (c) => shop.pay("parcel", c) }).join(Join.all, ({ to }) => to.Done())
    assertBlocked(yield* afterOutage(shop, Ship), /another payload/)
    shop.check(0)
  })
)

it.effect(
  "a retried run becomes `blocked` if a task in a loop gets a different payload than when the task failed",
  () =>
    Effect.gen(function* () {
      const shop = new Shop()
      const Tour = Workflow.define("Tour")
        .failure(Failure)
        .state("Pick", Schema.Void, ["Ship", "Done"])
        .state("Ship", Schema.Int, ["Pick"])
        .exit("Done")
        .start("Pick")
      const tour = Tour.implement({
        Pick: Tour.task("Pick", ({ to }) => (shop.receipts < 2 ? to.Ship(++shop.receipts) : to.Done())).compensate({
          Ship: () => Effect.void
        }),
        Ship: (c) => Effect.as(shop.pay("parcel", c), c.to.Pick())
      })
      yield* shop.process(Durable.layer(tour), Durable.start(Tour, undefined, { id: "t" }))
      yield* shop.process(Durable.layer(tour), Durable.retry(Tour, "t"))
      assertBlocked(yield* shop.process(Durable.layer(tour), Durable.get(Tour, "t")), /another payload/)
    })
)
