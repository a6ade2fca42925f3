import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, play } from "../../../support/business.ts"

class Payout extends Workflow.durable("Payout", { timeout: "7 days" })
  .tag("bank", Schema.String, { rate: { limit: 1, window: "90 minutes" } })
  .state("Pay", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const tags = () => ({ bank: "north" })

const start = (id: string) => Effect.provide(Durable.start(Payout, id, { id }), Durable.client(Payout, { tags }))

it.live("a finished run counts towards a tag's rate for the whole window, even if `keep` is shorter", () =>
  play(function* ({ bank }) {
    const Pay = Payout.task("Pay", ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Paid()))
    yield* boot(Durable.layer(Payout.implement({ Pay }), { tags, keep: { done: "1 minute" } }))
    yield* start("ada")
    // The worker deletes old runs once an hour.
    yield* Effect.delay(start("bob"), "70 minutes")
    yield* Effect.sleep("19 minutes")
    expect(bank.statement).toEqual(["+ada"])

    yield* Effect.sleep("2 minutes")
    expect(bank.statement).toEqual(["+ada", "+bob"])
  })
)
