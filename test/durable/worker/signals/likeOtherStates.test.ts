/** A state that handles signals keeps its store changes and undoes earlier steps, as any other state does. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { Bank, Down } from "../../../support/business.ts"
import { passing } from "../../../support/processes.ts"

describe.each([false, true])("states that handle signals (durable: %s)", (isDurable) => {
  class Counter extends declare("Counter", isDurable)
    .store({ count: Schema.Number }, { count: 0 })
    .signal("Add")
    .signal("End")
    .state("Count", Schema.Void, ["Done"])
    .exit("Done", Schema.Number)
    .start("Count") {}

  const counter = Counter.implement({
    Count: Counter.wait("Count", {
      Add: ({ stay, store }) =>
        Effect.as(
          store.update("count", (count) => count + 1),
          stay()
        ),
      End: ({ store, to }) => Effect.map(store.get("count"), to.Done)
    })
  })

  class Order extends declare("Order", isDurable)
    .failure(Schema.Unknown)
    .signal("Note")
    .state("Pay", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Done"])
    .exit("Done")
    .start("Pay") {}

  class Proposal extends declare("Proposal", isDurable)
    .signal("Manager", Schema.Boolean)
    .signal("Finance", Schema.Boolean)
    .state("Review", Schema.Int, ["Revise", "Approved"])
    .state("Revise", Schema.Int, ["Review"])
    .exit("Approved", Schema.Int)
    .start("Review") {}

  const proposal = Proposal.implement({
    Review: Proposal.split("Review", { manager: Workflow.signal("Manager"), finance: Workflow.signal("Finance") }).join(
      Join.all,
      ({ payload, results, to }) => (results.manager && results.finance ? to.Approved(payload) : to.Revise(payload))
    ),
    Revise: ({ payload, to }) => to.Review(payload + 1)
  })

  it.live("a wait keeps the store changes of each handler that returns `stay()`", () =>
    Effect.gen(function* () {
      const run = yield* Effect.forkChild(Counter.run(undefined, { id: "c" }))
      for (const name of ["Add", "Add", "End"] as const) yield* Effect.delay(Counter.signal("c", name), "1 hour")
      expect((yield* Fiber.join(run)).payload).toBe(2)
    }).pipe(
      Effect.provide(isDurable ? Layer.provide(Durable.layer(counter), MemoryJournal.layer) : inMemoryLayer(counter)),
      passing
    )
  )

  it.live("the failure of a state with `.on` compensates the earlier steps", () => {
    const bank = new Bank()
    const order = Order.implement({
      Pay: Order.task("Pay", ({ run, to }) => Effect.as(bank.pay("ada", run), to.Ship())).undo(bank.refund),
      Ship: Order.task("Ship", ({ to }) => Effect.as(Effect.fail(new Down()), to.Done())).on({
        Note: ({ stay }) => stay()
      })
    })
    // The failure blocks a durable run, which rolls back once it is cancelled.
    const cancel = isDurable ? Effect.delay(Durable.cancel(Order, "o"), "1 hour") : Effect.void
    const ending = Effect.all([Effect.exit(Order.run(undefined, { id: "o" })), cancel], { concurrency: 2 })
    return Effect.map(ending, () => expect(bank.statement).toEqual(["+ada", "-ada"])).pipe(
      Effect.provide(isDurable ? Layer.provide(Durable.layer(order), MemoryJournal.layer) : inMemoryLayer(order)),
      passing
    )
  })

  it.live("a split that is entered again waits for every signal again", () =>
    Effect.gen(function* () {
      const run = yield* Effect.forkChild(Proposal.run(1, { id: "p" }))
      // The manager approves only the first and third drafts, and finance only the second and third.
      const answers = [
        ["Manager", true],
        ["Finance", false],
        ["Finance", true],
        ["Manager", false],
        ["Manager", true],
        ["Finance", true]
      ] as const
      for (const [name, approves] of answers) yield* Effect.delay(Proposal.signal("p", name, approves), "1 hour")
      expect((yield* Fiber.join(run)).payload).toBe(3)
    }).pipe(
      Effect.provide(isDurable ? Layer.provide(Durable.layer(proposal), MemoryJournal.layer) : inMemoryLayer(proposal)),
      passing
    )
  )
})
