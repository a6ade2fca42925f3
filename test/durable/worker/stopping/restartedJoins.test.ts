/** After a shutdown, a join repeats the branches that it may need, and no others. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join } from "sluice"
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
