/**
 * Tests cancelling a durable run while a step is executing. The run is rolled back, and `Durable.wait` is interrupted.
 */
import { assert, describe, it } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { Deeds, keepUp, passing } from "../../support/processes.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(CompensationFailed)
  .state("Charge", Schema.String, ["Ship"])
  .state("Ship", Schema.String, ["Shipped"])
  .exit("Shipped", Schema.String)
  .start("Charge") {}

const cancel = Effect.orDie(Durable.cancel(Order, "o-1"))

/** Implements an order workflow that cancels its own run in the state `where`. */
const orderOf = (where: string, undone: Array<string>) =>
  Order.implement({
    Charge: Order.task("Charge", ({ payload, state, to }) =>
      Effect.as(state === where ? cancel : Effect.void, to.Ship(payload))
    ).undo(
      ({ result }) => result && void undone.push(result.payload), // The step finishes even though the run is cancelled.
      { grace: Infinity }
    ),
    Ship: ({ payload, state, to }) => Effect.as(state === where ? cancel : Effect.void, to.Shipped(payload))
  })

describe.each(["Charge", "Ship"])("cancelling a run while state '%s' is executing", (where) => {
  it.effect.each([0, 1])("the cancelled run is compensated exactly once (process crashes: %s)", (deaths) =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      const undone: Array<string> = []
      let commits = 0
      const diesAt = ({ call, isWritten }: { readonly call: string; readonly isWritten: boolean }) =>
        call === "commit" && isWritten && ++commits <= deaths
      const exit = Effect.gen(function* () {
        yield* keepUp(memory, Durable.layer(orderOf(where, undone)), new Deeds(), diesAt)
        yield* Durable.start(Order, "card", { id: "o-1" })
        return yield* Effect.exit(Durable.wait(Order, "o-1"))
      })
      const outside = Layer.provide(Durable.client(Order), Layer.succeed(Durable.Journal, make(memory)))
      const ended = yield* passing(Effect.provide(exit, outside))
      assert.isTrue(ended !== undefined && Exit.isFailure(ended) && Cause.hasInterruptsOnly(ended.cause))
      assert.deepStrictEqual(undone, ["card"])
    })
  )
})
