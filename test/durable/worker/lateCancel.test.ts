/** A cancellation that comes while a write of its run is on its way to the journal. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { passing } from "../../support/processes.ts"

class Order extends Workflow.define("Order")
  .state("Plan", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Shipped"])
  .exit("Shipped")
  .start("Plan") {}

const order = Order.implement({ Plan: ({ to }) => to.Ship.after("1 hour"), Ship: ({ to }) => to.Shipped() })

it.effect("ends a run whose pause is being written", () =>
  Effect.gen(function* () {
    const journal = make()
    const slow: Durable.Journal = {
      ...journal,
      commit: (change) =>
        Effect.delay(
          Effect.suspend(() => journal.commit(change)),
          "2 seconds"
        )
    }
    const scenario = Effect.gen(function* () {
      const id = yield* Durable.start(Order, undefined)
      yield* Effect.sleep("1 minute")
      yield* Durable.pause(Order, id)
      yield* Effect.sleep("1 second")
      yield* Durable.cancel(Order, id)
      yield* Effect.sleep("2 hours")
      return (yield* Durable.get(Order, id)).status
    })
    const live = Layer.provide(Durable.layer(order), Layer.succeed(Durable.Journal, slow))
    expect(yield* passing(Effect.provide(scenario, live))).toBe("cancelled")
  })
)
