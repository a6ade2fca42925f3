/**
 * When `Durable.retry` restarts a run from an earlier state, work that may repeat uncompensated work must not silently
 * get a new idempotency key.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { untyped } from "../../../support/loose.ts"
import { assertBlocked, Failure, minute, Office, options, Transfer } from "../office.ts"

class Order extends Workflow.define("Order")
  .failure(Failure)
  .state("Reserve", Schema.Void, ["Pay"])
  .state("Pay", Schema.Int, ["Ship"])
  .state("Ship", Schema.Int, ["Done"])
  .exit("Done")
  .start("Reserve") {}

const task = (office: Office) => Order.task("Pay", (c) => Effect.as(office.pay("seller", c), c.to.Ship(c.payload)))
const split = (office: Office) => Order.split("Pay", { seller: (c) => office.pay("seller", c) })
const call = () =>
  Order.task(
    "Pay",
    Workflow.call(Transfer, ({ payload }) => ({ to: "seller", readAt: payload }), {
      Sent: ({ payload, to }) => to.Ship(payload)
    })
  )

const uncompensated = {
  "a task": task,
  "an async function that catches all errors": (office: Office) =>
    Order.task("Pay", async (c) => {
      await Effect.runPromise(Effect.ignoreCause(Effect.suspend(() => office.pay("seller", c))))
      return c.to.Ship(c.payload)
    }),
  "a task with a retry and a catch": (office: Office) =>
    task(office)
      .retry({ times: 2 })
      .catch(({ to }) => to.Ship(0)),
  "a branch": (office: Office) => split(office).join(Join.all, ({ payload, to }) => to.Ship(payload)),
  "an item": (office: Office) =>
    Order.forEach(
      "Pay",
      () => ["seller"],
      (c) => office.pay(c.item, c)
    ).join(Join.all, ({ payload, to }) => to.Ship(payload))
}

const compensated = {
  "a task": (office: Office) => task(office).compensate({ Ship: office.bank.refund }),
  "a branch": (office: Office) =>
    split(office)
      .journal({ seller: Schema.String })
      .compensate({ seller: office.bank.refund })
      .join(Join.all, ({ payload, to }) => to.Ship(payload))
}

/**
 * Each reservation gets a new number, which is passed on in all later payloads. `Ship` fails for the first reservation.
 */
const layerOf = (office: Office, Pay: object, child: "durable" | "memory" = "durable") => {
  let holds = 0
  const order = Order.implement({
    Reserve: Order.task("Reserve", ({ to }) => to.Pay(++holds)).compensate({ Pay: () => Effect.void }),
    Pay: untyped<ReturnType<typeof call>>(Pay),
    Ship: ({ payload, to }) => (payload === 1 && holds === 1 ? Effect.fail("down") : Effect.succeed(to.Done()))
  })
  const transfer = child === "durable" ? Durable.layer(office.transfer()) : Workflow.layer(office.transfer())
  return Layer.provideMerge(Durable.layer(order, options), transfer)
}

const settled = Effect.andThen(minute, Durable.get(Order, "o"))
const failed = Effect.andThen(Durable.start(Order, undefined, { id: "o" }), Effect.exit(Durable.wait(Order, "o")))
const retried = Effect.andThen(failed, Effect.andThen(Durable.retry(Order, "o"), settled))

describe.each(Object.entries(uncompensated))("retries that change a step's payload (step: %s)", (_, Pay) => {
  // The step was never compensated. The operator chooses with the `from` option of `Durable.retry`.
  it.effect.each([
    ["a later state skips the payment", { Ship: 2 }, ["seller"]],
    ["the old payload reuses the idempotency key", { Pay: 1 }, ["seller"]],
    ["the new payload gets a new idempotency key", { Pay: 2 }, ["seller", "seller"]]
  ] as const)(
    "a retried run stays `blocked` until an operator decides whether to repeat a step that was never compensated (operator's choice: %s)",
    ([, from, kept]) => {
      const office = new Office()
      const steps = Effect.gen(function* () {
        assertBlocked(yield* retried, /state 'Pay' is about to get a new idempotency key, but its work in step 1/)
        yield* Durable.retry(Order, "o")
        assertBlocked(yield* settled, /another payload/)
        office.bank.check("seller")
        yield* Durable.retry(Order, "o", { from })
        yield* Durable.wait(Order, "o")
        office.bank.check(...kept)
      })
      return office.process(layerOf(office, Pay(office)), steps)
    }
  )
})

it.effect.each(Object.entries(compensated))(
  "a retried run repeats a compensated step whose payload differs from before the retry (compensated step: %s)",
  ([, Pay]) => {
    const office = new Office()
    return Effect.map(office.process(layerOf(office, Pay(office)), retried), ({ status }) => {
      assert.strictEqual(status, "done")
      office.bank.check("seller")
    })
  }
)

it.effect.each([false, true])(
  "retrying a run does not duplicate the side effect of the task that failed (failed attempts are compensated: %s)",
  (undoes) => {
    const office = new Office()
    const { refund } = office.bank
    office.failing.add("seller")
    const Pay = task(office).compensate({ Ship: refund }, undoes ? { unfinished: refund } : {})
    const steps = Effect.gen(function* () {
      yield* failed
      office.failing.clear()
      yield* Durable.retry(Order, "o")
      assert.strictEqual((yield* settled).status, "done")
      office.bank.check("seller")
    })
    return office.process(layerOf(office, Pay), steps)
  }
)

// The run was blocked to prevent that duplicate, and it is blocked again after the retry.
it.effect("cancelling and then retrying a blocked run does not duplicate a side effect", () => {
  const office = new Office()
  const steps = Effect.gen(function* () {
    yield* retried
    yield* Durable.cancel(Order, "o")
    assert.strictEqual((yield* settled).status, "cancelled")
    yield* Durable.retry(Order, "o")
    assertBlocked(yield* settled, /its work in step 1/)
    office.bank.check("seller")
  })
  return office.process(layerOf(office, task(office)), steps)
})

// Otherwise the child would repeat work that was never compensated.
it.effect("a durable child becomes `blocked` if its retried parent calls it with a different input than before", () => {
  const office = new Office()
  const steps = Effect.gen(function* () {
    assert.strictEqual((yield* retried).status, "waiting")
    const [child] = yield* Durable.list(Transfer, { status: "blocked" })
    assertBlocked(child!, /state 'Fee' is about to get a new idempotency key/)
    yield* Durable.retry(Transfer, child!.id, { from: { Send: "seller" } })
    assert.strictEqual((yield* settled).status, "done")
    office.bank.check("fee seller", "seller")
  })
  return office.process(layerOf(office, call()), steps)
})

it.effect(
  "a retried parent becomes `blocked` if it calls a non-durable child with a different input than before",
  () => {
    const office = new Office()
    return Effect.map(office.process(layerOf(office, call(), "memory"), retried), (run) => {
      assertBlocked(run, /is in memory, and has worked for another input or payload/)
      office.bank.check("fee seller")
    })
  }
)

// The operator skips the first step with `from`, and the run is blocked again at the second.
// Both steps had their side effects before the retry.
it.effect("a retried run does not duplicate a later step's side effect when an operator skips a blocked step", () => {
  const office = new Office()
  let holds = 0
  const order = Order.implement({
    Reserve: Order.task("Reserve", ({ to }) => to.Pay(++holds)).compensate({ Pay: () => Effect.void }),
    Pay: task(office),
    Ship: (c) => Effect.as(office.pay("carrier", c), c.to.Done())
  })
  office.failing.add("carrier")
  const steps = Effect.gen(function* () {
    yield* retried
    yield* Durable.retry(Order, "o", { from: { Ship: 2 } })
    assertBlocked(yield* settled, /state 'Ship' is about to get a new idempotency key/)
    office.bank.check("seller", "carrier")
  })
  return office.process(Durable.layer(order), steps)
})

describe("retrying runs with changed `forEach` lists", () => {
  const items = ({ payload }: { readonly payload: number }) => [`seat ${payload}`]

  it.effect("a retried run processes the changed list if the rollback compensated the items of the old list", () => {
    const office = new Office()
    const Pay = Order.forEach("Pay", items, (c) => office.pay(c.item, c))
      .journal(Schema.String)
      .compensate(office.bank.refund)
      .join(Join.all, ({ payload, to }) => to.Ship(payload))
    return Effect.map(office.process(layerOf(office, Pay), retried), () => office.bank.check("seat 2"))
  })
})

// The run is blocked because it might repeat work that was never compensated.
it.effect("a retried run does not repeat a step whose compensation was added after the run had rolled back", () =>
  Effect.gen(function* () {
    const office = new Office()
    const { refund } = office.bank
    yield* office.process(layerOf(office, uncompensated["a branch"](office)), retried)
    const Pay = split(office)
      .journal({ seller: Schema.String })
      .compensate({ seller: refund }, { unfinished: true })
      .join(Join.all, ({ payload, to }) => to.Ship(payload))
    const run = yield* office.process(layerOf(office, Pay), Effect.andThen(Durable.retry(Order, "o"), settled))
    assertBlocked(run, /another payload/)
    office.bank.check("seller")
  })
)
