/** A crash between a child's failure and its item's catch must not call the child again. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"

class Sale extends Workflow.durable("Sale", { timeout: "1 hour" })
  .state("Charge", Schema.String, ["Ship"])
  .state("Ship", Schema.String, ["Done"])
  .exit("Done")
  .start("Charge") {}

class Fair extends Workflow.durable("Fair", { timeout: "1 day" })
  .state("Sell", Schema.Void, ["Done"])
  .exit("Done")
  .start("Sell") {}

it.effect("a crash before an item's catch repeats no child", () =>
  Effect.gen(function* () {
    const ledger = new Map<string, string>()
    const book = (key: string, entry: string) => Effect.sync(() => void ledger.set(key, entry))
    const sale = Sale.implement({
      Charge: Sale.task("Charge", ({ payload, run, to }) =>
        Effect.as(book(run.idempotencyKey, `+${payload}`), to.Ship(payload))
      ).undo(({ input, run }) => book(run.idempotencyKey, `-${input}`)),
      Ship: ({ payload, to }) => (payload === "lost" ? Effect.fail("no parcel") : Effect.succeed(to.Done()))
    })
    const Sell = Fair.forEach(
      "Sell",
      () => ["sold", "lost"],
      Workflow.call(Sale, ({ item }) => item)
    )
      .policy((item) => item.catch(({ run }) => book(run.idempotencyKey, "voucher")))
      .join(Join.all, ({ to }) => to.Done())

    const report = yield* Testing.crashes(Fair.implement({ Sell }), undefined, {
      process: Durable.layer(sale),
      reset: () => ledger.clear(),
      effects: () => [...ledger.values()].sort().join(" ")
    })

    expect(new Set(report.crashes.map(({ effects }) => effects))).toEqual(new Set(["+lost +sold -lost voucher"]))
  })
)
