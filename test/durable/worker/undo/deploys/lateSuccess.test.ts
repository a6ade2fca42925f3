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

class Old extends Workflow.define("Order")
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Int, ["Done"])
  .exit("Done", Schema.Void)
  .failure(Rejected)
  .failure(StateTimeout)
  .failure(CompensationFailed)
  .start("Pay") {}

class Order extends Workflow.define("Order", { version: 2 })
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Struct({ cents: Schema.Int }), ["Done"])
  .exit("Done", Schema.Void)
  .failure(Rejected)
  .failure(StateTimeout)
  .failure(CompensationFailed)
  .start("Pay") {}

// The step succeeds while the old worker is shutting down. The next worker migrates the run, and the step times out.
it.effect(
  "a compensation receives the migrated result of a step that succeeded while the old workflow version was shutting down",
  () =>
    Effect.gen(function* () {
      const refunds: Array<unknown> = []
      const refund = ({ payload }: { readonly payload: unknown }) => void refunds.push(payload)
      const old = Old.implement({
        Ship: ({ to }) => to.Done(),
        Pay: Old.task("Pay", async ({ abortSignal, to }) => {
          await new Promise((resolve) => abortSignal.addEventListener("abort", resolve))
          return to.Ship(500)
        })
          .compensate({ Ship: refund })
          .timeout("1 minute")
      })
      const order = Order.implement({
        Ship: ({ to }) => to.Done(),
        Pay: Order.task("Pay", ({ to }) => Effect.as(Effect.never, to.Ship({ cents: 0 })))
          .compensate({ Ship: refund })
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
      const error = yield* Effect.provide(Effect.flip(Durable.wait(Order, "o-1")), next)
      assert.deepStrictEqual([error._tag, refunds], ["StateTimeout", [{ cents: 500 }]])
    }).pipe(passing)
)
