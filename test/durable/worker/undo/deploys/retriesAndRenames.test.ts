/** Later deploys must not hide that a compensation was added to a `forEach` whose results were never stored. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { untyped } from "../../../../support/loose.ts"
import type { Context } from "../../../Bank.ts"
import { cancelled, Down, layerOf, Order, openShop, payOrder, Receipt, type Shop } from "../shop.ts"

describe("adding a compensation to a `forEach`", () => {
  class Renamed extends Workflow.durable("Order", { version: 2, timeout: Infinity })
    .signal("Approval")
    .store({ total: Schema.Int })
    .state("Bill", Schema.Int, ["Approve"])
    .state("Approve", Receipt, ["Done"])
    .exit("Done")
    .failure(CompensationFailed)
    .failure(Down)
    .start("Bill") {}

  const cancelledRenamed = Effect.gen(function* () {
    yield* Effect.andThen(Durable.cancel(Renamed, "o"), Effect.exit(Durable.wait(Renamed, "o")))
    return [(yield* Durable.get(Renamed, "o")).status, (yield* Durable.toUndo(Renamed, "o")).length]
  })

  const deploysOf = (shop: Shop) => {
    const pay = (c: Context) => shop.bank.pay("card", c)
    const items = Order.forEach("Pay", () => ["a", "b"], pay)
    const layer = (each: typeof items) => layerOf(each.join(Join.all, ({ to }) => to.Approve({ cents: 5 })))
    const renamed = Renamed.implement({
      Bill: Renamed.forEach("Bill", () => ["a", "b"], pay)
        .journal(Schema.Void)
        .undo((c) => shop.refund(c))
        .join(Join.all, ({ to }) => to.Approve({ cents: 5 })),
      Approve: Renamed.wait("Approve", { Approval: ({ to }) => to.Done() })
    })
    const migration = Durable.migrate(Order, Renamed, { states: { Pay: ({ payload, to }) => to.Bill(payload) } })
    return {
      unstored: layer(items),
      stored: layer(untyped(items.journal(Schema.Void))),
      added: layer(untyped(items.journal(Schema.Void).undo((c) => shop.refund(c)))),
      renamed: Durable.layer(renamed, { migrations: [migration] })
    }
  }

  // The items were not stored when they ran, so they cannot be compensated. The second deploy must not hide that.
  it.live.each([
    ["unstored", "renamed"],
    ["added", "renamed"],
    ["stored", "added"]
  ] as const)(
    "a rollback fails if the code that processed the items did not save them (later deploys: %s, then %s)",
    ([between, last]) =>
      Effect.gen(function* () {
        const shop = yield* openShop()
        const deploys = deploysOf(shop)
        yield* shop.process(deploys.unstored, payOrder)
        yield* shop.process(deploys[between], Durable.get(Order, "o"))
        const ending =
          last === "added" ? shop.process(deploys.added, cancelled) : shop.process(deploys.renamed, cancelledRenamed)
        assert.deepStrictEqual(yield* ending, ["failed", 1])
      })
  )
})
