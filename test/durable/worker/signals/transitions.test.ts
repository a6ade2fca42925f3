/** A sender may see a run's next state in the journal before the worker has received confirmation of that write. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { passing } from "../../../support/processes.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Approve", Schema.Void, { reply: Schema.String })
  .signal("Return", Schema.Void, { reply: Schema.String })
  .signal("Skip", Schema.Void, { early: "drop" })
  .state("Check", Schema.Void, ["Review"])
  .state("Review", Schema.Void, ["Sent"])
  .state("Sent", Schema.Void, ["Done"])
  .exit("Done")
  .start("Check") {}

const reviews = {
  wait: Order.wait("Review", { Approve: ({ to }) => to.Sent().reply("approved"), Skip: ({ to }) => to.Sent() }),
  task: Order.task("Review", ({ to }) => Effect.as(Effect.sleep("1 hour"), to.Sent())).on({
    Approve: ({ to }) => to.Sent().reply("approved"),
    Skip: ({ to }) => to.Sent()
  })
}

describe.each(["wait", "task"] as const)("signals during a transition (new state: %s)", (kind) => {
  // The signal is sent after the journal has saved the transition, but before the worker has received confirmation.
  it.effect.each([
    [{ signal: "Approve" }, "approved", "Sent"],
    [{ signal: "Skip" }, undefined, "Sent"],
    [{ signal: "Return" }, "NotWaiting", "Review"]
  ] as const)(
    "the new state decides whether to accept a signal that arrives during the transition (signal and expected result: %j)",
    ([sent, answer, last]) => {
      const order = Order.implement({
        Check: ({ to }) => to.Review(),
        Review: reviews[kind],
        Sent: Order.wait("Sent", { Return: ({ to }) => to.Done().reply("returned") })
      })
      const journal = make(new MemoryDatabase())
      const commit: Durable.Journal["commit"] = (change) =>
        Effect.tap(journal.commit(change), Effect.sleep("2 seconds"))
      const layer = Layer.provide(Durable.layer(order), Layer.succeed(Durable.Journal, { ...journal, commit }))
      return Effect.gen(function* () {
        const id = yield* Durable.start(Order, undefined)
        const before = yield* Effect.delay(Durable.get(Order, id), "1 second")
        const reply = yield* Effect.catch(Durable.signal(Order, id, sent), ({ _tag }) => Effect.succeed(_tag))
        const after = yield* Effect.delay(Durable.get(Order, id), "1 minute")
        assert.deepStrictEqual([before.state, reply, after.state], ["Review", answer, last])
      }).pipe(Effect.provide(layer), passing)
    }
  )
})
