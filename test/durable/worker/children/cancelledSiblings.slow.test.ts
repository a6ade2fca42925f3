/** The process dies before or after each write, including between the parent's messages to its children. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import { untyped } from "../../../support/loose.ts"
import { allOrders, Batch, drop, firstOrder, Shop, timedOrders } from "./shop.ts"

class Region extends Workflow.durable("Region", { timeout: Infinity })
  .state("All", Schema.Array(Schema.String), ["Done", "Dropped"])
  .exit("Done")
  .exit("Dropped", Schema.Void, { rollback: true })
  .start("All") {}

/** Charges take five minutes, so that no order gets as far as shipping while the process is down. */
const makeShop = () => Object.assign(new Shop(), { chargeTime: "5 minutes", refundTime: "7 minutes" })

const ledgerOf = (shop: Shop) => ({
  reset: () => {
    shop.charged.clear()
    shop.shipped.clear()
  },
  effects: () => `kept ${shop.kept}, shipped ${[...shop.shipped]}`
})

interface Result {
  readonly run: { readonly status: string }
  readonly effects: unknown
}

const outcomesOf = (report: Result & { readonly crashes: ReadonlyArray<Result> }) => [
  ...new Set([report, ...report.crashes].map(({ effects, run }) => `${run.status}: ${effects}`))
]

const quietly = Effect.provide(Logger.layer([]))

// The children stay stopped wherever the process crashes.
it.live.each([
  { when: "one child times out", All: timedOrders, last: "hangs", outcome: "undone: kept , shipped " },
  {
    when: "the parent's state times out",
    All: allOrders.timeout("10 seconds").catch(drop),
    last: "c",
    outcome: "undone: kept , shipped "
  },
  {
    when: "one child wins the race",
    All: firstOrder,
    last: "wins",
    outcome: "done: kept wins, shipped wins"
  }
])(
  "a parent stops the child workflows that it no longer needs, despite a crash (reason: $when)",
  ({ All, last, outcome }) =>
    Effect.gen(function* () {
      const shop = makeShop()
      const batch = Batch.implement({ All: untyped<typeof allOrders>(All) })
      const report = yield* Testing.crashes(batch, ["a", "b", last], {
        ...ledgerOf(shop),
        process: Durable.layer(shop.order)
      })
      expect(outcomesOf(report)).toEqual([outcome])
    }).pipe(quietly)
)

// The process crashes at each journal write in turn. No grandchild run may start a new step after the timeout.
it.live("a parent's timeout stops the children of its child workflows, despite a crash", () =>
  Effect.gen(function* () {
    const shop = makeShop()
    const All = Region.forEach(
      "All",
      ({ payload }) => payload,
      Workflow.call(Batch, ({ item }) => [`${item}1`, `${item}2`])
    )
      .join(Join.all, ({ to }) => to.Done())
      .timeout("10 seconds")
      .catch(({ to }) => to.Dropped())
    const process = Layer.provide(Durable.layer(Batch.implement({ All: allOrders })), Durable.layer(shop.order))
    const report = yield* Testing.crashes(Region.implement({ All }), ["a", "b"], { ...ledgerOf(shop), process })
    expect(outcomesOf(report)).toEqual(["undone: kept , shipped "])
  }).pipe(quietly)
)
