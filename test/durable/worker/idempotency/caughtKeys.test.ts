import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, playWith } from "../../../support/business.ts"

class Sale extends Workflow.define("Sale")
  .failure(Schema.Unknown)
  .signal("Tip")
  .state("Quote", Schema.Void, ["Charge"])
  .state("Charge", Schema.Int, ["Ship"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Quote") {}

const playSale = playWith(Durable.client(Sale))

it.live("a signal's handler has a key of its own, so a retry that changes its state's payload does not block it", () =>
  playSale(function* ({ bank }) {
    const quotes = [100, 120]
    const sale = Sale.implement({
      Quote: Sale.task("Quote", ({ to }) => to.Charge(quotes.shift()!)).compensate({ Charge: () => Effect.void }),
      Charge: Sale.task("Charge", ({ payload, run, to }) =>
        Effect.as(payload === 100 ? bank.pay("ada", run) : Effect.sleep("1 minute"), to.Ship())
      ).on({ Tip: ({ run, stay }) => Effect.as(bank.pay("tip", run), stay()) }),
      Ship: ({ run, to }) => Effect.as(bank.pay("parcel", run), to.Done())
    })
    bank.down.add("parcel")
    yield* Effect.andThen(boot(Durable.layer(sale)), Effect.flip(Sale.run(undefined, { id: "s" })))
    bank.down.clear()
    yield* Effect.andThen(Durable.retry(Sale, "s"), Effect.delay(Sale.signal("s", "Tip"), "1 second"))
    expect(yield* Effect.delay(Durable.get(Sale, "s"), "2 minutes")).toMatchObject({ status: "done" })
    expect(bank.statement).toEqual(["+ada", "+tip", "+parcel"])
  })
)
