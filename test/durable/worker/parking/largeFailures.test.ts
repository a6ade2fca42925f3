/** Parking on a full worker repeats no branch, however large the error that the branch has failed with. */

import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot } from "../../../support/business.ts"
import { hourly, playWithCarriers } from "../outages/parcels.ts"

class Refused extends Schema.TaggedError<Refused>()("Refused", { body: Schema.String }) {}

class Quotes extends Workflow.durable("Quotes", { timeout: "7 days" })
  .failure(Refused)
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

it.live.each([
  { length: 100, during: "waiting" },
  { length: 3000, during: "waiting" },
  { length: 6000, during: "running" }
])("a split whose two failures have $length characters each is $during, and repeats neither", ({ during, length }) =>
  playWithCarriers(function* () {
    const calls: Array<string> = []
    const refuse = (name: string, body: string) => () =>
      Effect.andThen(
        Effect.sync(() => calls.push(name)),
        Effect.fail(new Refused({ body }))
      )
    const body = "x".repeat(length)
    const Ask = Quotes.split("Ask", { a: refuse("a", ""), b: refuse("b", body), c: refuse("c", body) })
      .journal({ a: Schema.Void, b: Schema.Void, c: Schema.Void })
      .policy({ a: (work) => work.retry(hourly) })
      .join(Join.allSettled, ({ to }) => to.Done())
    yield* boot(Durable.layer(Quotes.implement({ Ask }), { concurrency: 1, payloadLimit: 10_000 }))
    const statuses = yield* Effect.provide(
      Effect.gen(function* () {
        yield* Durable.start(Quotes, undefined, { id: "q" })
        const status = Effect.map(Durable.get(Quotes, "q"), ({ status }) => status)
        return [yield* Effect.delay(status, "5 minutes"), yield* Effect.delay(status, "4 hours")]
      }),
      Durable.client(Quotes)
    )
    expect(calls).toEqual(["a", "b", "c", "a", "a", "a"])
    expect(statuses).toEqual([during, "done"])
  })
)
