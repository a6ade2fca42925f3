/** A shutdown records that an item has failed and is undone. An item that succeeds afterwards must count exactly once. */
import { expect, it } from "@effect/vitest"
import { Effect, Latch, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, play } from "../../../support/business.ts"

class Billing extends Workflow.durable("Billing", { timeout: "1 day" })
  .store({ tried: Schema.Array(Schema.String) }, { tried: [] })
  .state("All", Schema.Void, ["Done"])
  .exit("Done")
  .start("All") {}

const done = ({ to }: Pick<Workflow.Context<typeof Billing, "All">, "to">) => to.Done()

it.live.each(["its undo", "its catch", "a retry's delay", "a failed join", "a join that has timed out"] as const)(
  "an item that succeeds during a shutdown changes the store once (its failed sibling is in %s)",
  (form) =>
    play(function* () {
      const answer = Latch.makeUnsafe()
      const items = Billing.forEach(
        "All",
        () => ["declined", "late"],
        async ({ attempt, item, store }) => {
          if (attempt === 1) await store.update("tried", (tried) => [...tried, item])
          await (item === "late" ? Effect.runPromise(answer.await) : Promise.reject(new Error(item)))
          return item
        },
        { concurrency: 2 }
      )
        .journal(Schema.String)
        .undo(() => Effect.sleep(form === "its catch" ? 0 : 5000))
      const caught = items.policy((item) => item.catch(() => Effect.as(Effect.sleep(5000), ""))).join(Join.all, done)
      const forms = {
        "its undo": caught,
        "its catch": caught,
        "a retry's delay": items.policy((item) => item.retry({ times: 1, delay: 9000 })).join(Join.allSettled, done),
        "a failed join": items.join(Join.all, done).catch(done),
        "a join that has timed out": caught.timeout(500).catch(done)
      }
      const worker = Durable.layer(Billing.implement({ All: forms[form] }), abruptly)
      const asClient = Effect.provide(Durable.client(Billing))
      const stop = yield* boot(worker)
      yield* asClient(Durable.start(Billing, undefined, { id: "b" }))
      yield* Effect.forkScoped(Effect.delay(answer.open, 1200))
      yield* Effect.andThen(Effect.delay(stop, 1000), boot(worker))
      const { status, store } = yield* asClient(Effect.delay(Durable.get(Billing, "b"), "5 minutes"))
      expect([status, store.tried?.toSorted()]).toEqual(["done", ["late"]])
    })
)
