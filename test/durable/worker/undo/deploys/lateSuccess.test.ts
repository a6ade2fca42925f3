/**
 * A step that succeeds during a shutdown is stored under the old definition's version, even though the next process
 * migrates the run.
 */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { CompensationFailed, Rejected, StateTimeout, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../../src/durable/backends/memory/MemoryJournal.ts"
import { passing } from "../../../../support/processes.ts"

class Old extends Workflow.durable("Order", { timeout: Infinity })
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Int, ["Done"])
  .exit("Done", Schema.Void)
  .failure(Rejected)
  .failure(StateTimeout)
  .failure(CompensationFailed)
  .start("Pay") {}

class Order extends Workflow.durable("Order", { version: 2, timeout: Infinity })
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Struct({ cents: Schema.Int }), ["Done"])
  .exit("Done", Schema.Void)
  .failure(Rejected)
  .failure(StateTimeout)
  .failure(CompensationFailed)
  .start("Pay") {}

// The step succeeds while the old worker is shutting down. The next worker migrates the run, the step times out,
// and the run is cancelled.
it.effect(
  "a compensation receives the migrated result of a step that succeeded while the old workflow version was shutting down",
  () =>
    Effect.gen(function* () {
      const refunds: Array<unknown> = []
      const refund = ({ result }: { readonly result: { readonly payload: unknown } | undefined }) =>
        void refunds.push(result?.payload)
      const old = Old.implement({
        Ship: ({ to }) => to.Done(),
        Pay: Old.task("Pay", async ({ abortSignal, to }) => {
          await new Promise((resolve) => abortSignal.addEventListener("abort", resolve))
          return to.Ship(500)
        })
          .undo(refund, { grace: 0 })
          .timeout("1 minute")
      })
      const order = Order.implement({
        Ship: ({ to }) => to.Done(),
        Pay: Order.task("Pay", ({ to }) => Effect.as(Effect.never, to.Ship({ cents: 0 })))
          .undo(refund, { grace: 0 })
          .timeout("1 minute")
      })
      const migrations = [
        Durable.migrate(Old, Order, { states: { Ship: ({ payload, to }) => to.Ship({ cents: payload }) } })
      ]
      const memory = new MemoryDatabase()
      const journal = Layer.merge(
        Layer.sync(Durable.Journal, () => make(memory)),
        Logger.layer([])
      )
      const start = Effect.andThen(Durable.start(Old, undefined, { id: "o-1" }), Effect.sleep("1 second"))
      yield* Effect.provide(start, Layer.provide(Durable.layer(old, { shutdownTimeout: 0 }), journal))
      const next = Layer.provide(Durable.layer(order, { migrations }), journal)
      yield* Effect.provide(
        Effect.all([Effect.sleep("2 minutes"), Durable.cancel(Order, "o-1"), Effect.sleep("1 minute")]),
        next
      )
      assert.deepStrictEqual(refunds, [{ cents: 500 }])
    }).pipe(passing)
)
