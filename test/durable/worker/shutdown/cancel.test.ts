/** Cancelling a run while the run is waiting for a slow journal. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { firstSignals } from "../../../../src/durable/journal/Journal.ts"
import { passing } from "../../../support/processes.ts"
import { Bank } from "../../Bank.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .state("Plan", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Shipped"])
  .exit("Shipped")
  .start("Plan") {}

const order = Order.implement({ Plan: ({ to }) => to.Ship.after("1 hour"), Ship: ({ to }) => to.Shipped() })

it.effect(
  "a run ends as cancelled if the cancellation arrives while the worker is still saving the run's paused status to the journal",
  () =>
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

class Tab extends Workflow.durable("Tab", { timeout: Infinity })
  .failure(CompensationFailed)
  .signal("Add")
  .state("Charge", Schema.Void, ["Open"])
  .state("Open", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("Charge") {}

// Loading is slow here: the run has many unread signals, and the journal takes a while to return them.
it.effect("cancelling a run compensates its steps when a worker is still loading the run", () =>
  Effect.gen(function* () {
    const bank = new Bank()
    const journal = make()
    const tab = Tab.implement({
      Charge: Tab.task("Charge", (context) =>
        Effect.as(bank.pay("card", context), context.to.Open.after("1 day"))
      ).undo(bank.refund),
      Open: Tab.task("Open", ({ to }) => to.Closed()).on({ Add: ({ stay }) => stay() })
    })
    const slow: Durable.Journal = {
      ...journal,
      inbox: (...given) => Effect.delay(journal.inbox(...given), "2 seconds")
    }
    const process = Layer.provide(Durable.layer(tab), Layer.succeed(Durable.Journal, slow))
    const client = Layer.provide(Durable.client(Tab), Layer.succeed(Durable.Journal, journal))
    const scenario = Effect.gen(function* () {
      const id = yield* Effect.provide(Effect.tap(Durable.start(Tab, undefined), Effect.sleep("1 minute")), process)
      yield* Effect.provide(Effect.replicateEffect(Tab.signal(id, "Add"), firstSignals), client)
      const cancelled = Effect.delay(Durable.cancel(Tab, id), "1 second").pipe(
        Effect.andThen(Effect.delay(Durable.get(Tab, id), "1 hour"))
      )
      return (yield* Effect.provide(cancelled, process)).status
    })
    expect(yield* passing(scenario)).toBe("cancelled")
    bank.check()
  })
)
