/** A state that has given up cancels its children immediately, although its other branches may take long to stop. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot, Down } from "../../../support/business.ts"
import { allSales, bothOf, Cart, done, giveUp, line, playFamily, resultOf, Sale } from "./family.ts"

/** The deposit's request takes 25 seconds, which its grace period allows. */
const branchesOf = (bank: Bank, coupon: Effect.Effect<void> = Effect.void) => {
  bank.slow.set("deposit", 25_000)
  return Cart.split("Buy", {
    sale: Workflow.call(Sale, ({ payload }) => payload[0]!),
    deposit: ({ run }) => bank.pay("deposit", run),
    coupon: () => coupon
  })
    .journal({ deposit: Schema.String })
    .undo({ deposit: bank.refund })
}

const carts = {
  timeout: (bank: Bank) => Cart.implement({ Buy: branchesOf(bank).join(Join.all, done).timeout(10_000).catch(giveUp) }),
  timer: (bank: Bank) => Cart.implement({ Buy: branchesOf(bank).join(Join.all, done).after(10_000, giveUp) })
}

const race = (bank: Bank) => Cart.implement({ Buy: branchesOf(bank, Effect.sleep(10_000)).join(Join.any, giveUp) })

it.live.each(Object.entries({ ...carts, race }))("a child does not ship after the state's %s", ([, cartOf]) =>
  playFamily(function* ({ bank, warnings }) {
    yield* boot(bothOf(bank, cartOf(bank)))
    yield* Durable.start(Cart, [line("a", 15)], { id: "c" })
    expect([yield* resultOf(bank), warnings]).toEqual([["GaveUp"], []])
  })
)

it.live.each(Object.entries({ ...carts, race }))(
  "under `Durable.work`, a child does not ship after the state's %s",
  ([, cartOf]) =>
    playFamily(function* ({ bank, warnings }) {
      yield* Durable.start(Cart, [line("a", 15)], { id: "c" })
      const work = Durable.work(bothOf(bank, cartOf(bank)), { timeout: "5 minutes" })
      yield* Effect.forkScoped(Effect.forever(Effect.andThen(work, Effect.sleep(1000))))
      expect([yield* resultOf(bank), warnings]).toEqual([["GaveUp"], []])
    })
)

it.live("a forEach of children stops them at its timeout, so that none ships while a slow refund is made", () =>
  playFamily(function* ({ bank, warnings }) {
    bank.slow.set("refund", 20_000)
    yield* boot(bothOf(bank, Cart.implement({ Buy: allSales.timeout(10_000).catch(giveUp) })))
    yield* Durable.start(Cart, [line("a", 15), line("b", 15), line("c", 15)], { id: "c" })
    expect([yield* resultOf(bank), warnings]).toEqual([["GaveUp"], []])
  })
)

it.live.each(Object.entries(carts))("a child that had ended before the state's %s is undone", ([, cartOf]) =>
  playFamily(function* ({ bank, warnings }) {
    yield* boot(bothOf(bank, cartOf(bank)))
    yield* Durable.start(Cart, [line("a", 5)], { id: "c" })
    expect([yield* resultOf(bank), warnings]).toEqual([["GaveUp", "parcel a"], []])
  })
)

it.live.each([5000, 20_000])(
  "a child does not ship after a caught failure, while a sibling takes %i ms to stop",
  (millis) =>
    playFamily(function* ({ bank, warnings }) {
      const Buy = Cart.split("Buy", {
        a: Workflow.call(Sale, ({ payload }) => payload[0]!),
        failing: () => Effect.delay(Effect.fail(new Down()), 3000),
        slow: () => Effect.uninterruptible(Effect.sleep(millis))
      })
        .join(Join.all, done)
        .catch(giveUp)
      yield* Effect.all([
        boot(bothOf(bank, Cart.implement({ Buy }))),
        Durable.start(Cart, [line("a", 10)], { id: "c" })
      ])
      expect([yield* resultOf(bank), warnings]).toEqual([["GaveUp"], []])
    })
)
