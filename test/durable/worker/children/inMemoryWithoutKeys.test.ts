/**
 * An in-memory child that uses no idempotency key never blocks its parent as ambiguous work, whatever its payloads and
 * items are.
 */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { untyped } from "../../../support/loose.ts"
import { assertBlocked, Failure, minute, Office, options } from "../office.ts"

class Tax extends Workflow.define("Tax").failure(Failure).state("Ask", Schema.Int, ["Ok"]).exit("Ok").start("Ask") {}

class Quote extends Workflow.define("Quote")
  .failure(Failure)
  .state("Rate", Schema.Int, ["AddTax"])
  .state("AddTax", Schema.Int, ["Ok"])
  .exit("Ok")
  .start("Rate") {}

class Order extends Workflow.define("Order")
  .failure(Failure)
  .state("Price", Schema.Void, ["Ok"])
  .exit("Ok")
  .start("Price") {}

const calls = {
  "a call": () =>
    Quote.task(
      "AddTax",
      Workflow.call(Tax, ({ payload }) => payload, { Ok: ({ to }) => to.Ok() })
    ),
  "a `forEach` of calls": () =>
    Quote.forEach(
      "AddTax",
      ({ payload }) => [{ payload }],
      Workflow.call(Tax, ({ item }) => item.payload)
    ).join(Join.all, ({ to }) => to.Ok())
}

/**
 * The first process stops while the tax lookup is in flight. The next process gets a different rate, so the child gets
 * a different input.
 */
const restarted = (
  office: Office,
  AddTax: object,
  ask: (context: Parameters<Office["pay"]>[1]) => Effect.Effect<unknown, string>
) => {
  let rate = 0
  const tax = Tax.implement({ Ask: (c) => Effect.as(ask(c), c.to.Ok()) })
  const quote = Quote.implement({
    Rate: ({ to }) => to.AddTax(++rate),
    AddTax: untyped<ReturnType<(typeof calls)["a call"]>>(AddTax)
  })
  const order = Order.implement({ Price: Workflow.call(Quote, () => rate, { Ok: ({ to }) => to.Ok() }) })
  const children = Layer.provide(Workflow.layer(quote), Workflow.layer(tax))
  const layer = Layer.provide(Durable.layer(order, options), children)
  return Effect.andThen(
    office.process(layer, Durable.start(Order, undefined, { id: "o" })),
    office.process(layer, Effect.andThen(minute, Durable.get(Order, "o")))
  )
}

it.effect.each(Object.entries(calls))(
  "a non-durable child can receive a different input after a worker restart if the child used no idempotency key (calling step: %s)",
  ([, AddTax]) =>
    Effect.gen(function* () {
      let lookups = 0
      const run = yield* restarted(new Office(), AddTax(), () => (lookups++ === 0 ? Effect.never : Effect.void))
      assert.deepStrictEqual([run.status, lookups], ["done", 2])
    })
)

// The parent is durable, and the child is not.
it.effect.each(Object.entries(calls))(
  "a parent becomes blocked if a worker restart changes the input of a child that used an idempotency key (calling step: %s)",
  ([, AddTax]) =>
    Effect.gen(function* () {
      const office = new Office()
      office.hanging.add("tax")
      assertBlocked(yield* restarted(office, AddTax(), (c) => office.pay("tax", c)), /another (input|payload)/)
      office.bank.check("tax")
    })
)

// The items belong to a non-durable child, and their handler has no access to an idempotency key.
it.effect("a `forEach` does not read the properties of its items if no idempotency key is needed", () =>
  Effect.gen(function* () {
    let reads = 0
    const item = {
      get content() {
        return ++reads
      }
    }
    const quote = Quote.implement({
      Rate: ({ to }) => to.AddTax(1),
      AddTax: Quote.forEach(
        "AddTax",
        () => [item],
        ({ index }) => index
      ).join(Join.all, ({ to }) => to.Ok())
    })
    const order = Order.implement({ Price: Workflow.call(Quote, () => 1, { Ok: ({ to }) => to.Ok() }) })
    const layer = Layer.provide(Durable.layer(order, options), Workflow.layer(quote))
    const run = Effect.andThen(Durable.start(Order, undefined, { id: "o" }), Durable.wait(Order, "o"))
    yield* new Office().process(layer, run)
    assert.strictEqual(reads, 0)
  })
)

it.effect("an ambiguous item that uses no key does not block a later state's branch of the same name", () =>
  Effect.gen(function* () {
    const office = new Office()
    office.hanging.add("rate")
    let itemName = "old"
    const quote = Quote.implement({
      Rate: Quote.forEach(
        "Rate",
        () => [{ country: "NO" }],
        (c) => (itemName === "old" ? office.pay("rate", c) : Effect.succeed("cached")),
        { name: () => itemName }
      ).join(Join.all, ({ to }) => to.AddTax(1)),
      AddTax: Quote.split("AddTax", { tax: (c) => office.pay("tax", c) }).join(Join.all, ({ to }) => to.Ok())
    })
    const order = Order.implement({ Price: Workflow.call(Quote, () => 1, { Ok: ({ to }) => to.Ok() }) })
    const layer = Layer.provide(Durable.layer(order, options), Workflow.layer(quote))
    yield* office.process(layer, Durable.start(Order, undefined, { id: "o" }))
    itemName = "tax"
    const run = yield* office.process(layer, Effect.andThen(minute, Durable.get(Order, "o")))
    assert.strictEqual(run.status, "done")
    office.bank.check("rate", "tax")
  })
)
