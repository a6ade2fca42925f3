import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"

class Before extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Tip")
  .state("Pack", Schema.Void, ["Sent"])
  .exit("Sent")
  .start("Pack") {}

class Order extends Workflow.durable("Order", { version: 2, timeout: Infinity })
  .state("Pack", Schema.Void, ["Sent"])
  .exit("Sent")
  .start("Pack") {}

it.effect("a warning is logged when a migration drops a pending signal that the new version no longer declares", () => {
  const warnings: Array<string> = []
  const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
  const order = Order.implement({ Pack: ({ to }) => to.Sent() })
  const migrations = [Durable.migrate(Before, Order, {})] as const
  return Effect.gen(function* () {
    const sending = Effect.andThen(Durable.start(Before, undefined, { id: "o" }), Before.signal("o", "Tip"))
    yield* Effect.provide(sending, Durable.client(Before))
    yield* Effect.provide(TestClock.adjust("1 minute"), Durable.layer(order, { migrations }))
    expect(warnings).toEqual([
      expect.stringMatching(/^Run 'o' of workflow 'Order' has 1 signal left over, because a migration /)
    ])
  }).pipe(Effect.provide(Layer.merge(MemoryJournal.layer, Logger.layer([logger]))))
})
