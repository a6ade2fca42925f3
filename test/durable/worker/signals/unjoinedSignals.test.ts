/** The signals that branches have taken when a durable run ends badly. See also `undo/unconsumedBranchSignals`. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, play } from "../../../support/business.ts"

class Deal extends Workflow.durable("Deal", { timeout: Infinity })
  .signals({ Paid: {}, Signed: {}, Approved: {} })
  .state("Await", Schema.Void, ["Done"])
  .exit("Done", Schema.Int)
  .start("Await") {}

const all = Deal.split("Await", {
  paid: Workflow.signal("Paid"),
  approved: Workflow.signal("Approved"),
  signed: Workflow.signal("Signed")
}).join(Join.all, ({ to }) => to.Done(1))

const aMinute = Effect.sleep("1 minute")
const asClient = Effect.provide(Durable.client(Deal))
const payAndSign = asClient(
  Effect.all([
    Durable.start(Deal, undefined, { id: "d" }),
    Deal.signal("d", "Paid"),
    Deal.signal("d", "Signed"),
    aMinute
  ])
)
const statusLater = asClient(Effect.map(Effect.delay(Durable.get(Deal, "d"), "40 minutes"), ({ status }) => status))
const unjoined = (warnings: ReadonlyArray<string>) =>
  warnings.flatMap((warning) => /what the branches had taken: (.*?)\./.exec(warning)?.[1] ?? [])

it.live(
  "the signals are reported only once the run ends if a timer's invalid payload has blocked it in their state",
  () =>
    play(function* ({ warnings }) {
      const Await = all.after("30 minutes", ({ to }) => to.Done(0.5))
      yield* Effect.all([boot(Durable.layer(Deal.implement({ Await }))), payAndSign])
      expect([yield* statusLater, unjoined(warnings)]).toEqual(["blocked", []])
      yield* asClient(Durable.cancel(Deal, "d"))
      expect([yield* statusLater, unjoined(warnings)]).toEqual(["cancelled", ["'Paid', 'Signed'"]])
    })
)

it.live("a cancelled run reports the signals of all its branches, even if a deploy has removed one", () =>
  play(function* ({ warnings }) {
    const stop = yield* boot(Durable.layer(Deal.implement({ Await: all })))
    yield* Effect.all([payAndSign, stop, asClient(Durable.cancel(Deal, "d"))])
    const Await = Deal.split("Await", { paid: Workflow.signal("Paid"), approved: Workflow.signal("Approved") }).join(
      Join.all,
      ({ to }) => to.Done(1)
    )
    yield* boot(Durable.layer(Deal.implement({ Await })))
    expect([yield* statusLater, unjoined(warnings)]).toEqual(["cancelled", ["'Paid', 'Signed'"]])
  })
)
