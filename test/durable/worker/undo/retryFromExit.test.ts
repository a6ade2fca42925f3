/**
 * `retry` with an exit as `from` ends a run just as a transition to that exit would. A parent reports when its child is
 * blocked.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schedule, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { memoryJournal, sqliteJournal } from "../../kinds.ts"
import { Down, layerOf, Order, openShop, promptly, type Shop, start } from "./shop.ts"

class Sale extends Workflow.durable("Sale", { timeout: Infinity })
  .state("Reserve", Schema.Void, ["Pay"])
  .state("Pay", Schema.Int, ["Sold", "Settled", "Declined"])
  .exit("Sold", Schema.String)
  .exit("Settled", Schema.String, { final: true })
  .exit("Declined", Schema.String, { rollback: true })
  .failure(CompensationFailed)
  .failure(Down)
  .start("Reserve") {}

/** The payment takes effect but then fails, which blocks the run. */
const sale = (shop: Shop) => {
  return Durable.layer(
    Sale.implement({
      Reserve: Sale.task("Reserve", (c) => Effect.as(shop.bank.pay("hold", c), c.to.Pay(1))).undo(
        (c) => shop.refund(c),
        promptly
      ),
      Pay: (c) =>
        Effect.as(
          Effect.andThen(shop.bank.pay("card", c), Effect.fail(new Down())),
          [c.to.Sold(""), c.to.Settled(""), c.to.Declined("")][0]!
        )
    })
  )
}

const until = <A, E, R>(effect: Effect.Effect<A, E, R>, isReady: (value: A) => boolean) =>
  Effect.repeat(effect, { until: isReady, schedule: Schedule.spaced(1), times: 5000 })

// The operator passes an exit state as the `from` option of `Durable.retry`.
describe.each([
  ["memory", memoryJournal],
  ["SQLite", sqliteJournal]
] as const)("ending a run with `Durable.retry` (journal: %s)", (_, journal) => {
  // The compensations are called only if that exit has `rollback: true`.
  it.live.each([
    [{ Sold: "by hand" }, "done", 1, ["hold"]],
    [{ Settled: "by hand" }, "done", 0, ["hold"]],
    [{ Declined: "by hand" }, "undone", 0, []]
  ] as const)(
    "an operator can move a blocked run to an end state of the workflow (chosen state: %j)",
    ([from, status, steps, kept]) =>
      Effect.gen(function* () {
        const shop = yield* openShop(journal)
        const operating = Effect.gen(function* () {
          yield* Durable.start(Sale, undefined, { id: "s" })
          yield* until(Durable.get(Sale, "s"), ({ status }) => status === "blocked")
          yield* Durable.retry(Sale, "s", { from })
          const { _tag, payload } = yield* Durable.wait(Sale, "s")
          assert.deepStrictEqual<unknown>({ [_tag]: payload }, from)
          assert.strictEqual((yield* Durable.get(Sale, "s")).status, status)
          assert.strictEqual((yield* Durable.toUndo(Sale, "s")).length, steps)
        })
        yield* shop.process(sale(shop), operating)
        shop.bank.check("card", ...kept)
      })
  )

  const next = <A>({ to }: { readonly to: { readonly Approve: (payload: { cents: number }) => A } }) =>
    to.Approve({ cents: 5 })
  const child = Workflow.call(Sale, () => undefined)

  it.live.each(
    Object.entries({
      state: Workflow.call(Sale, () => undefined, { Sold: next, Settled: next, Declined: next }),
      branch: Order.split("Pay", { sale: child }).join(Join.all, next),
      item: Order.forEach("Pay", () => ["a"], child).join(Join.all, next)
    })
  )("a waiting parent continues after an operator ends the blocked child run (child called from: %s)", ([, Pay]) =>
    Effect.gen(function* () {
      const shop = yield* openShop(journal)
      const operating = Effect.gen(function* () {
        yield* start
        const { stalled } = yield* until(Durable.get(Order, "o"), ({ stalled }) => stalled !== undefined)
        const [blockedChild] = yield* Durable.list(Sale, { status: "blocked" })
        assert.strictEqual(
          stalled,
          `its child workflow '${blockedChild!.id}' of 'Sale' is blocked: retry or cancel that run`
        )
        yield* Durable.retry(Sale, blockedChild!.id, { from: { Sold: "by hand" } })
        yield* Durable.wait(Order, "o", { until: "Approve" })
        assert.isUndefined((yield* Durable.get(Order, "o")).stalled)
      })
      yield* shop.process(Layer.provideMerge(layerOf(Pay), sale(shop)), operating)
    })
  )
})
