/**
 * A child workflow pays for its first `forEach` item and fails on the second, and its `rollback` option prevents a
 * refund. An operator refunds the first item by hand, and then retries the parent.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { passing } from "../../support/processes.ts"
import { Bank } from "../Bank.ts"

const define = <const Name extends string>(name: Name) =>
  Workflow.define(name).failure(Schema.Unknown).state("Book", Schema.Void, ["Done"]).exit("Done")

class Order extends define("Order").start("Book") {}
class Trip extends define("Trip").start("Book") {}

// The items belong to a child run. An operator undoes one of them by hand, and then retries the parent.
it.effect("a retry gives a new idempotency key only to the `forEach` item that was undone", () => {
  const bank = new Bank()
  const keys: Array<string> = []
  const Book = Trip.forEach(
    "Book",
    () => ["flight", "hotel"],
    function* ({ item, run }) {
      keys.push(run.idempotencyKey)
      yield* bank.pay(item, { run })
      if (item === "hotel" && bank.isDown) yield* Effect.fail("no answer")
    },
    { concurrency: 1 }
  )
    .journal(Schema.Void)
    .compensate(bank.refund)
    .join(Join.all, ({ to }) => to.Done())
  const trips = Durable.layer(Trip.implement({ Book }, { rollback: () => false }))
  const orders = Durable.layer(
    Order.implement({ Book: Workflow.call(Trip, () => undefined, { Done: ({ to }) => to.Done() }) })
  )
  const ended = Effect.exit(Durable.wait(Order, "o"))
  return Effect.gen(function* () {
    yield* Effect.andThen(Durable.start(Order, undefined, { id: "o" }), ended)
    yield* bank.refund({ run: { workKey: keys[0]!, idempotencyKey: "by hand" } })
    yield* Durable.resolve(Trip, (yield* Durable.list(Trip))[0]!.id, "Refunded by hand")
    yield* Effect.andThen(Durable.undoAgain(Order, "o"), ended)
    bank.isDown = false
    yield* Effect.andThen(Durable.retry(Order, "o"), ended)
    expect(keys).toHaveLength(4)
    bank.check("flight", "hotel")
  }).pipe(Effect.provide(orders.pipe(Layer.provideMerge(trips), Layer.provide(MemoryJournal.layer))), passing)
})
