/** An async handler succeeds after its attempt has already been cancelled or has timed out. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { StateTimeout, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Failure, minute, Office, options } from "../office.ts"

class Order extends Workflow.define("Order")
  .failure(Failure)
  .failure(StateTimeout)
  .store({ log: Schema.Array(Schema.String) }, { log: [] })
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done", Schema.Array(Schema.String))
  .start("Pay") {}

// The async task succeeds after the run was cancelled, so both compensations are called.
// A task can have one compensation for finished work and another for unfinished work.
it.effect("a task's compensations for finished work and for unfinished work get different idempotency keys", () =>
  Effect.gen(function* () {
    const answer = Effect.runPromiseWith(yield* Effect.context())(Effect.sleep("70 seconds"))
    const requests = new Map<string, string>()
    const Pay = Order.task("Pay", async ({ to }) => {
      await answer
      return to.Done([])
    }).compensate(
      { Done: ({ run }) => void requests.set(run.idempotencyKey, "refund") },
      { unfinished: ({ run }) => void requests.set(run.idempotencyKey, "unlock") }
    )
    const steps = Effect.all([Durable.start(Order, undefined, { id: "o" }), minute, Durable.cancel(Order, "o")])
    yield* new Office().process(Durable.layer(Order.implement({ Pay }), options), steps)
    expect([...requests.values()].sort()).toEqual(["refund", "unlock"])
  })
)

// The first attempt succeeds after its timeout, and is compensated before the retry. Both write to the store.
it.effect(
  "a run's key-value store keeps the writes from both a timed-out attempt and that attempt's compensation",
  () =>
    Effect.gen(function* () {
      const answer = Effect.runPromiseWith(yield* Effect.context())(Effect.sleep("25 seconds"))
      const Pay = Order.task("Pay", async ({ attempt, store, to }) => {
        await store.append("log", "charge")
        if (attempt === 1) await answer
        return to.Done(await store.get("log"))
      })
        .timeout("12 seconds")
        .retry({ times: 2 })
        .compensate({ Done: async ({ store }) => void (await store.append("log", "refund")) })
      const steps = Effect.all([Durable.start(Order, undefined, { id: "o" }), minute, Durable.get(Order, "o")])
      const [, , run] = yield* new Office().process(Durable.layer(Order.implement({ Pay }), options), steps)
      expect(run).toMatchObject({ status: "done", payload: ["charge", "refund", "charge"] })
    })
)
