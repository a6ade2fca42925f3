/** An async handler succeeds after its attempt has already timed out. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, StateTimeout, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Failure, minute, Office, options } from "../office.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Failure)
  .failure(StateTimeout)
  .store({ log: Schema.Array(Schema.String) }, { log: [] })
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done", Schema.Array(Schema.String))
  .start("Pay") {}

// The first attempt succeeds after its timeout, and is compensated before the retry. Both write to the store.
it.effect(
  "a run's key-value store keeps the writes of a timed-out attempt's compensation, but not those of that attempt",
  () =>
    Effect.gen(function* () {
      const answer = Effect.runPromiseWith(yield* Effect.context())(Effect.sleep("25 seconds"))
      const Pay = Order.task("Pay", async ({ attempt, store, to }) => {
        await store.append("log", "charge")
        if (attempt === 1) await answer
        return to.Done(await store.get("log"))
      })
        .timeout("12 seconds")
        .undo(async ({ store }) => void (await store.append("log", "refund")))
        .retry({ times: 2 })
      const steps = Effect.all([Durable.start(Order, undefined, { id: "o" }), minute, Durable.get(Order, "o")])
      const [, , run] = yield* new Office().process(Durable.layer(Order.implement({ Pay }), options), steps)
      expect(run).toMatchObject({ status: "done", payload: ["refund", "charge"] })
    })
)

it.effect("a branch whose last attempt succeeds too late is undone before its catch", () =>
  Effect.gen(function* () {
    const sleep = Effect.runPromiseWith(yield* Effect.context())
    const Pay = Order.split("Pay", { card: () => sleep(Effect.as(Effect.sleep("8 seconds"), "receipt")) })
      .journal({ card: Schema.String })
      .policy({
        card: (branch) =>
          branch
            .timeout("5 seconds")
            .retry({ times: 1 })
            .catch(({ store }) => Effect.as(store.append("log", "voucher"), "voucher"))
      })
      .undo({ card: ({ result, store }) => store.append("log", `refund of ${result}`) })
      .join(Join.all, ({ store, to }) => Effect.map(store.get("log"), to.Done))
    const steps = Effect.all([Durable.start(Order, undefined, { id: "o" }), minute, Durable.get(Order, "o")])
    const [, , run] = yield* new Office().process(Durable.layer(Order.implement({ Pay }), options), steps)
    expect(run).toMatchObject({ status: "done", payload: ["refund of receipt", "voucher"] })
  })
)
