/** The process dies before or after each write, including between the parent's messages to its children. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { CompensationFailed, Join, JoinTimeout, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import { allOrders, Batch, firstOrder, Shop } from "./shop.ts"

class Region extends Workflow.define("Region")
  .failure(Schema.Union([Schema.String, CompensationFailed, JoinTimeout]))
  .state("All", Schema.Array(Schema.String), ["Done"])
  .exit("Done")
  .start("All") {}

/** Charges take five minutes, so that no order gets as far as shipping while the process is down. */
const makeShop = () =>
  Object.assign(new Shop(), { chargeTime: "5 minutes", refundTime: "7 minutes", rejectsConcurrentRefunds: false })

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
  { when: "one child fails", All: allOrders, last: "fails", outcome: "failed: kept , shipped " },
  {
    when: "the parent's state times out",
    All: allOrders.timeout("10 seconds"),
    last: "c",
    outcome: "failed: kept , shipped "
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
      const batch = Batch.implement({ All: All as typeof allOrders })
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
    const process = Layer.provide(Durable.layer(Batch.implement({ All: allOrders })), Durable.layer(shop.order))
    const report = yield* Testing.crashes(Region.implement({ All }), ["a", "b"], { ...ledgerOf(shop), process })
    expect(outcomesOf(report)).toEqual(["failed: kept , shipped "])
  }).pipe(quietly)
)
