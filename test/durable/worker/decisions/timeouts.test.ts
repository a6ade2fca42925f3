/** A timeout that has fired stays fired after a reload, but only for the attempt that it has ended. */
import { describe, expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot } from "../../../support/business.ts"
import { activity, asyncActivity, done, outcomeOf, playShop, Shop, shopsOf, startShop } from "../limits/shop.ts"
import * as family from "../stopping/family.ts"
import { bootUntil, mishaps } from "./mishaps.ts"

const { Cart, eachSale, line, untilSecond } = family

describe.each(mishaps)("after %s", (mishap) => {
  it.live.each([
    ["a duration", 5000, 8000, "Done +a +b -a"],
    ["a date", () => new Date(5000), 8000, "Done +a +b -a"],
    ["a duration", 5000, 2000, "Done +a +b"],
    ["a date", () => new Date(5000), 2000, "Done +a +b"]
  ] as const)("a stored result counts only if it met its timeout (%s, case %#)", ([, limit, answerMillis, expected]) =>
    playShop(function* (world) {
      const { bank } = world
      bank.slow.set("a", answerMillis).set("b", 20_000)
      const charge = (yield* asyncActivity(bank)).undo(bank.refund)
      const Pay = Workflow.perform(Shop, "Pay", { a: charge.with(() => "a"), b: activity(bank).with(() => "b") })
        .policy({ a: (work) => work.timeout(limit) })
        .join(Join.allSettled, done)
      const restart = yield* bootUntil(mishap, world, shopsOf(Pay))
      yield* Effect.all([startShop(), untilSecond(10), restart])
      expect(yield* outcomeOf(bank)).toBe(expected)
    })
  )

  it.live("an operator's earlier retry still reuses a charge that answered late", () =>
    playShop(function* (world) {
      const { bank } = world
      bank.slow.set("a", 8000)
      const charge = (yield* asyncActivity(bank)).policy((work) => work.timeout(5000)).undo(bank.refund)
      const Pay = Workflow.perform(Shop, "Pay", { a: charge.with(() => "a") }).join(Join.all, ({ to }) =>
        Effect.as(Effect.sleep(9000), to.Done())
      )
      const restart = yield* bootUntil(mishap, world, shopsOf(Pay))
      yield* startShop()
      expect(yield* outcomeOf(bank)).toBe("blocked +a")
      yield* Effect.all([Durable.retry(Shop, "s"), Effect.sleep(3000), restart])
      expect([yield* outcomeOf(bank), bank.calls.length]).toEqual(["Done +a", 1])
    })
  )
})

it.live("items that time out together do not each write the checkpoint", () =>
  family.playFamily(function* (world) {
    const lines = Array.from({ length: 30 }, (_, n) => line(`a${n}`, 60))
    const Buy = eachSale(lines.length)
      .policy((sale) => sale.timeout(8000))
      .join(Join.allSettled, family.done)
    const journal = yield* Durable.Journal
    const { commit } = journal
    let checkpoints = 0
    const counting: typeof commit = (change) => {
      if (change.standing?.notes?.includes("wasIdle")) checkpoints++
      return commit(change)
    }
    Object.assign(journal, { commit: counting })
    yield* boot(family.bothOf(world.bank, Cart.implement({ Buy })))
    yield* Effect.andThen(Durable.start(Cart, lines, { id: "c" }), untilSecond(15))
    expect(world.bank.timesOf("a29")).toHaveLength(1)
    expect(checkpoints).toBeGreaterThan(0)
    expect(checkpoints).toBeLessThan(5)
  })
)
