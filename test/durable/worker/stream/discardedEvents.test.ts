import { expect, it } from "@effect/vitest"
import { Effect, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, play } from "../../../support/business.ts"
import { textsOf } from "../../../support/streams.ts"

class Payouts extends Workflow.durable("Payouts", { timeout: "1 day" })
  .event("Token", Schema.String, { keep: "all" })
  .state("Pay", Schema.Array(Schema.String), ["Paid", "Declined"])
  .exit("Paid")
  .exit("Declined")
  .start("Pay") {}

it.live("the stream discards the events of an item with a stored result if its join fails and is caught", () =>
  play(function* ({ bank }) {
    bank.down.add("bob")
    bank.slow.set("bob", 2000)
    const Pay = Payouts.forEach(
      "Pay",
      ({ payload }) => payload,
      ({ emit, item, run }) => Effect.tap(bank.pay(item, run), emit.Token),
      { name: ({ item }) => item }
    )
      .journal(Schema.String)
      .join(Join.all, ({ to }) => to.Paid())
      .catch(({ to }) => to.Declined())
    yield* boot(Durable.layer(Payouts.implement({ Pay })))
    const entries = yield* Payouts.run(["ada", "bob"], { id: "p" }).pipe(
      Effect.andThen(Stream.runCollect(Durable.stream(Payouts, "p"))),
      Effect.provide(Durable.client(Payouts))
    )
    expect(textsOf(entries)).toEqual(["Discarded ada"])
  })
)
