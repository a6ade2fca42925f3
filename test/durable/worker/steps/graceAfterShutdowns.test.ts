/** A request that a shutdown has cut off may still take effect, so its refund waits until the grace period is over. */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { type Bank, boot } from "../../../support/business.ts"
import { type done, playShop, Shop, shopsOf, startShop, task } from "../limits/shop.ts"
import { untilSecond } from "../stopping/family.ts"

const forms = {
  "the same grace period": (bank: Bank) => task(bank).undo(bank.refund),
  "a longer grace period": (bank: Bank) => task(bank).undo(bank.refund, { grace: "1 minute" }),
  // Without a grace period, only a pending Promise counts as a request that may still take effect.
  "no grace period": (bank: Bank) =>
    Shop.task("Pay", ({ run }) => {
      bank.calls.push({ to: "a", key: run.idempotencyKey, at: 5000 })
      return new Promise<ReturnType<typeof done>>(() => {})
    }).undo(bank.refund, { grace: 0 })
}

/** The first process has the default of 30 seconds, and shuts down at second 5. The next one shuts down at second 10. */
it.live.each<[keyof typeof forms, number]>([
  ["the same grace period", 40],
  ["a longer grace period", 70],
  ["no grace period", 35]
])("a charge that is cut off again with %s is refunded once, after both grace periods", ([form, second]) =>
  playShop(function* ({ bank }) {
    bank.slow.set("a", 600_000)
    yield* startShop()
    yield* Effect.andThen(untilSecond(5), yield* boot(shopsOf(forms["the same grace period"](bank))))
    yield* Effect.andThen(untilSecond(10), yield* boot(shopsOf(forms[form](bank))))
    yield* Effect.all([Durable.cancel(Shop, "s"), boot(shopsOf(forms[form](bank))), untilSecond(120)])
    const refundSeconds = bank.timesOf("refund").map((at) => Math.floor(at / 1000))
    expect([bank.timesOf("a").length, refundSeconds]).toEqual([2, [second]])
  })
)
