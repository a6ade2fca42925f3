/**
 * A compensation that a deploy adds still applies to an earlier step after the run is retried or the state is renamed.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type LooseDefinition, untyped } from "../../../../support/loose.ts"
import type { Context } from "../../../Bank.ts"
import { memoryJournal, sqliteJournal } from "../../../kinds.ts"
import { cancelled, Down, layerOf, Order, openShop, payOrder, Receipt, type Shop } from "../shop.ts"

class Sale extends Workflow.define("Sale")
  .state("Reserve", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .failure(CompensationFailed)
  .failure(Down)
  .start("Reserve") {}

type Failing = "Reserve" | "before Pay" | "after Pay" | "Ship"

const kinds = ["a task", "items", "unfinished work"] as const

const sale = (shop: Shop, kind: (typeof kinds)[number], hasRefund: boolean, failing: Failing) => {
  const unless = (at: Failing) => (at === failing ? Effect.fail(new Down()) : Effect.void)
  const pay = (c: Context) =>
    Effect.all([unless("before Pay"), shop.bank.pay("card", c), unless("after Pay")], { discard: true })
  const refund = (c: Parameters<Shop["refund"]>[0]) => shop.refund(c)
  const task = Sale.task("Pay", (c) => Effect.as(pay(c), c.to.Ship()))
  const items = Sale.forEach("Pay", () => ["a", "b"], pay).journal(Schema.Void)
  const Pay = {
    "a task": hasRefund ? task.compensate({ Ship: refund }) : task,
    "unfinished work": hasRefund ? task.compensate({ Ship: refund }, { unfinished: refund }) : task,
    items: (hasRefund ? items.compensate(refund) : items).join(Join.all, ({ to }) => to.Ship())
  }[kind]
  const workflow = untyped<LooseDefinition>(Sale).implement({
    Reserve: Sale.task("Reserve", ({ to }) => Effect.as(unless("Reserve"), to.Pay())).compensate({
      Pay: () => Effect.void
    }),
    Pay,
    Ship: Sale.task("Ship", ({ to }) => Effect.as(unless("Ship"), to.Done()))
  })
  return Durable.layer(untyped<Workflow.Workflow<typeof Sale, never, never>>(workflow))
}

/** Waits for the run to end, and returns the states of the steps that still have to be undone. */
const owed = Effect.andThen(
  Effect.exit(Durable.wait(Sale, "s")),
  Effect.map(Durable.toUndo(Sale, "s"), (steps) => steps.map(({ state }) => state))
)

const started = Effect.andThen(Durable.start(Sale, undefined, { id: "s" }), owed)

const retried = Effect.andThen(Durable.retry(Sale, "s"), owed)

describe.each([
  ["memory", memoryJournal],
  ["SQLite", sqliteJournal]
] as const)("adding compensations to already executed steps (journal: %s)", (_, journal) => {
  describe.each(kinds)("retrying the failed run (work to compensate: %s)", (kind) => {
    const first = kind === "unfinished work" ? "after Pay" : "Ship"

    // `toUndo` lists the work, and further retries are rejected.
    it.live("a step needs manual compensation if the retried run fails before repeating the step's work", () =>
      Effect.gen(function* () {
        for (const failing of kind === "unfinished work"
          ? ["Reserve" as const]
          : (["Reserve", "before Pay"] as const)) {
          const shop = yield* openShop(journal)
          yield* shop.process(sale(shop, kind, false, first), started)
          const asking = Effect.gen(function* () {
            assert.deepStrictEqual(yield* retried, ["Pay"])
            assert.include((yield* Durable.get(Sale, "s")).reason, "State 'Pay' has got a compensation since step 1")
            assert.strictEqual((yield* Effect.flip(Durable.retry(Sale, "s")))._tag, "RunNotReady")
            yield* Durable.resolve(Sale, "s", "refunded by hand")
          })
          yield* shop.process(sale(shop, kind, true, failing), asking)
        }
      })
    )

    it.live("retrying a run several times never compensates the same work twice", () =>
      Effect.gen(function* () {
        const shop = yield* openShop(journal)
        yield* shop.process(sale(shop, kind, false, first), Effect.andThen(started, retried))
        for (const failing of [first, "Reserve", "Ship", "Reserve"] as const) {
          assert.deepStrictEqual(yield* shop.process(sale(shop, kind, true, failing), retried), [])
          shop.bank.check()
        }
        assert.strictEqual(shop.seen.length, kind === "items" ? 4 : 2)
      })
    )
  })
})

describe("adding a compensation to a `forEach`", () => {
  class Renamed extends Workflow.define("Order", { version: 2 })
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
        .compensate((c) => shop.refund(c))
        .join(Join.all, ({ to }) => to.Approve({ cents: 5 })),
      Approve: Renamed.wait("Approve", { Approval: ({ to }) => to.Done() })
    })
    const migration = Durable.migrate(Order, Renamed, { states: { Pay: ({ payload, to }) => to.Bill(payload) } })
    return {
      unstored: layer(items),
      stored: layer(untyped(items.journal(Schema.Void))),
      added: layer(untyped(items.journal(Schema.Void).compensate((c) => shop.refund(c)))),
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
