/**
 * Each reservation produces seats with new numbers. The seats are paid for, shipping fails, and an operator retries the
 * run.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { Bank } from "../../Bank.ts"

class Order extends Workflow.define("Order")
  .failure(Schema.Unknown)
  .state("Reserve", Schema.Void, ["Pay"])
  .state("Pay", Schema.Int, ["Ship"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Reserve") {}

describe.each(["a catch", "allSettled"] as const)(
  "retries with a changed `forEach` list (item failures handled by: %s)",
  (kind) => {
    // If every earlier item was compensated, the new items are processed. Otherwise the run is blocked.
    it.effect.each([
      ["all compensated", undefined, "done", ["a2", "b2"]],
      ["one failed and was not compensated", "a1", "blocked", ["a1"]]
    ] as const)(
      "retrying a run does not process new `forEach` items on top of uncompensated old items (earlier items: %s)",
      ([, lost, status, paid]) => {
        const bank = new Bank()
        let reservations = 0
        const seats = Order.forEach(
          "Pay",
          ({ payload }) => [`a${payload}`, `b${payload}`],
          ({ item, run }) =>
            Effect.andThen(bank.pay(item, { run }), item === lost ? Effect.fail("no answer") : Effect.void)
        ).journal(Schema.Void)
        const order = Order.implement({
          Reserve: Order.task("Reserve", ({ to }) => to.Pay(++reservations)).compensate({ Pay: () => Effect.void }),
          Pay:
            kind === "a catch"
              ? seats
                  .policy((seat) => seat.catch(() => null))
                  .compensate(bank.refund)
                  .join(Join.all, ({ to }) => to.Ship())
              : seats.compensate(bank.refund).join(Join.allSettled, ({ to }) => to.Ship()),
          Ship: ({ to }) => (reservations === 1 ? Effect.fail("down") : Effect.succeed(to.Done()))
        })
        return Effect.gen(function* () {
          yield* Effect.exit(Order.run(undefined, { id: "o" }))
          yield* Durable.retry(Order, "o")
          yield* TestClock.adjust("1 minute")
          expect(yield* Durable.get(Order, "o")).toMatchObject({ status })
          bank.check(...paid)
        }).pipe(Effect.provide(Layer.provide(Durable.layer(order), MemoryJournal.layer)))
      }
    )
  }
)

// The state's second attempt no longer lists that item, but the run must still remember it.
it.effect("a retried run becomes `blocked` if a failed `forEach` item may have left a side effect", () => {
  const bank = new Bank()
  let reservations = 0
  let readings = 0
  const order = Order.implement({
    Reserve: Order.task("Reserve", ({ to }) => to.Pay(++reservations)).compensate({ Pay: () => Effect.void }),
    Pay: Order.forEach(
      "Pay",
      () => (++readings === 2 ? ["b", "c"] : ["a", "b"]),
      ({ item, run }) => Effect.andThen(bank.pay(item, { run }), item === "a" ? Effect.fail("no answer") : Effect.void)
    )
      .journal(Schema.Void)
      .compensate(bank.refund)
      .join(Join.allSettled, ({ to }) => (readings === 1 ? Effect.fail("down") : Effect.succeed(to.Ship())))
      .retry({ times: 1 }),
    Ship: ({ to }) => (reservations === 1 ? Effect.fail("down") : Effect.succeed(to.Done()))
  })
  return Effect.gen(function* () {
    yield* Durable.start(Order, undefined, { id: "o" })
    yield* TestClock.adjust("1 minute")
    yield* Durable.retry(Order, "o")
    yield* TestClock.adjust("1 minute")
    expect(yield* Durable.get(Order, "o")).toMatchObject({ status: "blocked" })
    bank.check("a")
  }).pipe(Effect.provide(Layer.provide(Durable.layer(order), MemoryJournal.layer)))
})
