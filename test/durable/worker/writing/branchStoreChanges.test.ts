/** A branch's store changes are written together with its result, and in the order in which they were made. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { BranchContext } from "sluice/types"
import { abruptly, type Bank, boot, playWith } from "../../../support/business.ts"
import { bootUntil } from "../decisions/mishaps.ts"

class Till extends Workflow.durable("Till", { timeout: "1 day" })
  .signal("Tip")
  .store({ count: Schema.Int }, { count: 0 })
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

const playTill = playWith(Durable.client(Till))

const increment = ({ store }: Pick<BranchContext<typeof Till, "Pay">, "store">) =>
  store.update("count", (count) => count + 1)

/** Only the item "a" and the signal change the store. */
const tillsOf = (bank: Bank, receipt: () => number = () => 1) => {
  const Pay = Till.forEach(
    "Pay",
    () => ["a", "b", "c"],
    function* ({ item, run, store }) {
      yield* bank.pay(item, run)
      if (item === "a") yield* increment({ store })
      return item === "a" ? receipt() : 1
    }
  )
    .journal(Schema.Int)
    .join(Join.all, ({ to }) => to.Done())
    .on({ Tip: ({ stay, store }) => Effect.as(increment({ store }), stay()) })
  return Durable.layer(Till.implement({ Pay }), abruptly)
}

const tillLater = Effect.delay(Durable.get(Till, "t"), "2 minutes")

it.live("a branch with an invalid result stores no change, so a retry counts it once, and repeats no sibling", () =>
  playTill(function* ({ bank }) {
    const receipts = [0.5, 1]
    bank.slow.set("a", 1000)
    yield* Effect.all([boot(tillsOf(bank, () => receipts.shift()!)), Durable.start(Till, undefined, { id: "t" })])
    expect(yield* tillLater).toMatchObject({ status: "blocked", store: { count: 0 } })
    expect(yield* Durable.toUndo(Till, "t")).toEqual([])
    yield* Durable.retry(Till, "t")
    expect(yield* tillLater).toMatchObject({ status: "done", store: { count: 1 } })
    expect([bank.calls.map(({ to }) => to).join(""), bank.statement]).toEqual(["abca", ["+b", "+c", "+a"]])
  })
)

it.live.each([
  ["on its own", 60_000],
  ["while another branch ends", 4000]
] as const)("a slow write of a branch's change does not overwrite a later change by a signal %s", ([, millis]) =>
  playTill(function* (world) {
    const { bank } = world
    bank.slow.set("b", millis).set("c", 60_000)
    const slow = Durable.Journal.useSync(
      (journal): Durable.Journal => ({
        ...journal,
        commit: (change) => Effect.delay(journal.commit(change), change.cells?.count === "1" ? 8000 : 0)
      })
    )
    const kill = yield* bootUntil("a kill", world, Layer.provide(tillsOf(bank), Layer.effect(Durable.Journal, slow)))
    yield* Effect.all([Durable.start(Till, undefined, { id: "t" }), Effect.sleep(2000), Till.signal("t", "Tip")])
    yield* Effect.delay(kill, 15_000)
    const { status, store } = yield* tillLater
    expect([status, store.count, bank.timesOf("a").length]).toEqual(["done", 2, 1])
  })
)
