/** An operator's retry also calls the children again that have failed while their parent was blocked. A restart does not. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, playWith } from "../../../support/business.ts"
import { bootUntil, mishaps } from "../decisions/mishaps.ts"

class Payment extends Workflow.define("Payment")
  .failure(Schema.Unknown)
  .state("Pay", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

class Batch extends Workflow.define("Batch")
  .state("All", Schema.Array(Schema.String), ["Done"])
  .exit("Done")
  .start("All") {}

const playBatch = playWith(Layer.merge(Durable.client(Batch), Durable.client(Payment)))

/** The payment of "a" fails after a second, and that of "b" after ten. */
const workersOf = (bank: Bank) => {
  bank.down.add("a").add("b")
  bank.slow.set("a", 1000).set("b", 10_000)
  const payment = Payment.implement({ Pay: ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Paid()) })
  const All = Batch.forEach(
    "All",
    ({ payload }) => payload,
    Workflow.call(Payment, ({ item }) => item)
  ).join(Join.all, ({ to }) => to.Done())
  return Layer.provide(
    Durable.layer(Batch.implement({ All }, { onFailure: "block" }), abruptly),
    Durable.layer(payment, abruptly)
  )
}

/** The status of the batch after a minute, and the number of its children. */
const outcome = Effect.zipWith(
  Effect.delay(Durable.get(Batch, "b"), "1 minute"),
  Durable.list(Payment),
  ({ status }, { length }) => [status, length]
)

it.live.each([
  ["ends the run if the outage is over", false, "done"],
  ["blocks the run again if the outage goes on", true, "blocked"]
] as const)("one retry calls every failed child once more, and %s", ([, isDown, status]) =>
  playBatch(function* ({ bank }) {
    yield* Effect.all([boot(workersOf(bank)), Durable.start(Batch, ["a", "b"], { id: "b" }), Effect.sleep("1 minute")])
    if (!isDown) bank.down.clear()
    yield* Durable.retry(Batch, "b")
    expect(yield* outcome).toEqual([status, 4])
  })
)

it.live.each(mishaps)("a child that fails after %s blocks its parent without a second call", (mishap) =>
  playBatch(function* (world) {
    const restart = yield* bootUntil(mishap, world, workersOf(world.bank))
    yield* Effect.all([Durable.start(Batch, ["b"], { id: "b" }), Effect.sleep(5000), restart])
    expect(yield* outcome).toEqual(["blocked", 1])
  })
)
