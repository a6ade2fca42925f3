/** After a shutdown, a join repeats the branches that it may need, and no others. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, Batch, batchAfter, boot, play } from "../../../support/business.ts"

it.live("a branch that missed `within` is not booked again after `work` has waited out its grace period", () =>
  play(function* ({ bank }) {
    const batch = Batch.implement({
      All: Batch.forEach(
        "All",
        ({ payload }) => payload,
        ({ item, run }) => bank.pay(item, run)
      )
        .undo(bank.refund)
        .journal(Schema.String)
        .join(Join.allSettled({ within: 1500 }), ({ results, to }) =>
          results.successes.length === 1 ? to.Done() : to.Cancelled()
        )
    })
    bank.slow.set("far", 2200)
    yield* Durable.start(Batch, ["near", "far"], { id: "b" })
    yield* Effect.delay(yield* boot(Durable.layer(batch, abruptly)), 300)
    yield* Effect.repeat(Effect.delay(Durable.work(Durable.layer(batch), { timeout: 8000 }), 5000), { times: 12 })
    expect([(yield* batchAfter(0)).state, bank.timesOf("far").length, bank.timesOf("refund").length]).toEqual([
      "Done",
      1,
      1
    ])
  })
)

it.live(
  "in-memory children with nothing to undo all race again, so a winner that has become slow holds nobody up",
  () =>
    play(function* () {
      class Ask extends Workflow.define("Ask").state("Ask", Schema.String, ["Done"]).exit("Done").start("Ask") {}
      class Race extends Workflow.define("Race")
        .state("Race", Schema.Void, ["Won"])
        .exit("Won", Schema.String)
        .start("Race") {}
      let quick = "near"
      const ask = Ask.implement({
        Ask: ({ payload, to }) => Effect.as(payload === quick ? Effect.sleep(10) : Effect.never, to.Done())
      })
      const race = Race.implement({
        Race: Race.split("Race", { near: Workflow.call(Ask, () => "near"), far: Workflow.call(Ask, () => "far") })
          .join(Join.any, ({ results, to }) => Effect.as(Effect.sleep(2000), to.Won(results.branch)))
          .orDie()
      })
      const workers = Layer.provide(Durable.layer(race, abruptly), Workflow.layer(ask))
      yield* Effect.provide(Durable.start(Race, undefined, { id: "r" }), Durable.client(Race))
      yield* Effect.delay(yield* boot(workers), 1000)
      quick = "far"
      yield* boot(workers)
      const run = yield* Effect.provide(Effect.delay(Durable.get(Race, "r"), "1 minute"), Durable.client(Race))
      expect(run).toMatchObject({ state: "Won", payload: "far" })
    })
)
