/**
 * Warnings about lost signals. A branch receives an order's payment signal, but the state ends before the approval
 * arrives and the join runs.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"

describe.each([true, false])("discarded signals in parallel branches (run is durable: %s)", (isDurable) => {
  class Order extends declare("Order", isDurable)
    .signal("Paid", Schema.Int)
    .signal("Approved")
    .failure(Schema.Unknown)
    .state("Await", Schema.Void, ["Done"])
    .exit("Done")
    .start("Await") {}

  const split = Order.split("Await", { paid: Workflow.signal("Paid"), approved: Workflow.signal("Approved") })
  const both = split.join(Join.all, ({ to }) => to.Done())
  const refunds: Array<number | undefined> = []

  const orders: Record<string, Workflow.Workflow<typeof Order, unknown, never>> = {
    timer: Order.implement({ Await: both.after("1 hour", ({ to }) => to.Done()) }),
    catch: Order.implement({ Await: both.timeout("1 hour").catch(({ to }) => to.Done()) }),
    failure: Order.implement({ Await: both.timeout("1 hour") }),
    cancellation: Order.implement({ Await: both }),
    items: Order.implement({
      Await: Order.forEach("Await", () => [1, 2], Workflow.signal("Paid"))
        .join(Join.all, ({ to }) => to.Done())
        .after("1 hour", ({ to }) => to.Done())
    }),
    join: Order.implement({
      Await: split.join(Join.allSettled({ within: "1 hour" }), ({ to }) => to.Done()).timeout("1 day")
    }),
    compensation: Order.implement({
      Await: split
        .undo({ paid: ({ result }) => void refunds.push(result) })
        .join(Join.all, ({ to }) => to.Done())
        .after("1 hour", ({ to }) => to.Done())
    })
  }

  it.effect("a warning is logged whenever a signal matches none of the waiting branches' filters", () => {
    const lines: Array<string> = []
    const logger = Logger.layer([Logger.make(({ message }) => lines.push(String(message)))])
    const order = Order.implement({
      Await: Order.forEach(
        "Await",
        () => [1, 2],
        Workflow.signal("Paid", ({ item, signal }) => item === signal)
      ).join(Join.all, ({ to }) => to.Done())
    })
    const live = isDurable ? Layer.provide(Durable.layer(order), MemoryJournal.layer) : inMemoryLayer(order)
    return Effect.gen(function* () {
      const run = yield* Effect.forkChild(Order.run(undefined, { id: "o" }))
      for (const invoice of [1, 1, 3, 2])
        yield* Effect.andThen(TestClock.adjust("1 minute"), Order.signal("o", "Paid", invoice))
      yield* Fiber.join(run)
      expect(lines.filter((line) => line.includes("none of the waiting branches accepts it: 'Paid'"))).toHaveLength(2)
    }).pipe(Effect.provide(Layer.provideMerge(live, logger)))
  })

  // The payload counts as used if the join handler or the branch's compensation receives it.
  it.effect.each(Object.entries(orders))(
    "a warning is logged if a branch's signal reaches neither the join handler nor a compensation (workflow feature: %s)",
    ([end, order]) => {
      const lines: Array<string> = []
      const logger = Logger.layer([Logger.make(({ message }) => lines.push(String(message)))])
      const live = isDurable ? Layer.provide(Durable.layer(order), MemoryJournal.layer) : inMemoryLayer(order)
      return Effect.gen(function* () {
        const run = yield* Effect.forkChild(Order.run(undefined, { id: "o" }))
        yield* TestClock.adjust("1 minute")
        yield* Order.signal("o", "Paid", 5)
        yield* TestClock.adjust("2 hours")
        if (end === "cancellation" || end === "failure")
          yield* isDurable ? Durable.cancel(Order, "o") : Fiber.interrupt(run)
        yield* TestClock.adjust("1 minute")
        const warnings = lines.filter((line) => line.includes("what the branches had taken: 'Paid'."))
        expect(warnings).toHaveLength(end === "join" || end === "compensation" ? 0 : 1)
        expect(refunds.splice(0)).toEqual(end === "compensation" ? [5] : [])
      }).pipe(Effect.provide(Layer.provideMerge(live, logger)))
    }
  )
})
