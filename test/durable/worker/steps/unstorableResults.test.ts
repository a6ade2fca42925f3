/** A signal that fails its branch's schema still reaches the branch's undo. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, playWith } from "../../../support/business.ts"

class Evening extends Workflow.durable("Evening", { timeout: Infinity })
  .signal("Bid", Schema.Finite)
  .failure(Schema.Unknown)
  .state("Plan", Schema.Void, ["Done"])
  .exit("Done")
  .start("Plan") {}

const playEvening = playWith(Durable.client(Evening))

it.live.each([
  ["is consumed if its branch can store it", 2, "done", [], 0],
  ["is not consumed if its branch can store it only for the compensation", 2.5, "cancelled", [2.5], 1]
] as const)("a signal %s", ([, bid, ...expected]) =>
  playEvening(function* ({ warnings }) {
    const refunds: Array<number | undefined> = []
    const Plan = Evening.split("Plan", { bid: Workflow.signal("Bid") })
      .journal({ bid: Schema.Int })
      .undo({ bid: ({ result }) => Effect.sync(() => refunds.push(result)) })
      .join(Join.all, ({ to }) => to.Done())
    yield* Effect.andThen(
      boot(Durable.layer(Evening.implement({ Plan }))),
      Durable.start(Evening, undefined, { id: "e" })
    )
    yield* Effect.andThen(Evening.signal("e", "Bid", bid), Effect.sleep(5000))
    if (bid !== 2) yield* Effect.andThen(Durable.cancel(Evening, "e"), Effect.sleep(5000))
    const unconsumed = warnings.filter((warning) => warning.includes("'Bid'"))
    expect([(yield* Durable.get(Evening, "e")).status, refunds, unconsumed.length]).toEqual(expected)
  })
)
