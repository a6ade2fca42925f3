/** A state that has given up undoes its children only once its other branches have stopped. They work on until then. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot } from "../../../support/business.ts"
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

it.live.each(Object.entries({ ...carts, race }))(
  "a child that ships after the state's %s causes one warning",
  ([, cartOf]) =>
    playFamily(function* ({ bank, warnings }) {
      yield* boot(bothOf(bank, cartOf(bank)))
      yield* Durable.start(Cart, [line("a", 15)], { id: "c" })
      expect(yield* resultOf(bank)).toEqual(["GaveUp", "parcel a"])
      expect(warnings).toEqual([expect.stringMatching(/^Run 'c' .* 15s late, and undoes its child 'c\//)])
    })
)

it.live.each(Object.entries({ ...carts, race }))(
  "under `Durable.work`, a child that ships after the state's %s causes one warning",
  ([, cartOf]) =>
    playFamily(function* ({ bank, warnings }) {
      yield* Durable.start(Cart, [line("a", 15)], { id: "c" })
      const work = Durable.work(bothOf(bank, cartOf(bank)), { timeout: "5 minutes" })
      yield* Effect.forkScoped(Effect.forever(Effect.andThen(work, Effect.sleep(1000))))
      expect(yield* resultOf(bank)).toEqual(["GaveUp", "parcel a"])
      expect(warnings).toEqual([expect.stringMatching(/^Run 'c' .* 15s late, and undoes its child 'c\//)])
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

it.live.each(Object.entries(carts))("a child that is still waiting after the state's %s causes none", ([, cartOf]) =>
  playFamily(function* ({ bank, warnings }) {
    yield* boot(bothOf(bank, cartOf(bank)))
    yield* Durable.start(Cart, [line("a", 100)], { id: "c" })
    expect([yield* resultOf(bank), warnings]).toEqual([["GaveUp"], []])
  })
)

it.live.each(Object.entries(carts))("a child that had ended before the state's %s causes none", ([, cartOf]) =>
  playFamily(function* ({ bank, warnings }) {
    yield* boot(bothOf(bank, cartOf(bank)))
    yield* Durable.start(Cart, [line("a", 5)], { id: "c" })
    expect([yield* resultOf(bank), warnings]).toEqual([["GaveUp", "parcel a"], []])
  })
)

class Quote extends Workflow.durable("Quote", { timeout: "1 hour" })
  .state("Ask", Schema.Finite, ["Quoted"])
  .exit("Quoted")
  .start("Ask") {}

it.live("a child that only finishes its one request after losing a race causes none", () =>
  playFamily(function* ({ bank, warnings }) {
    bank.slow.set("deposit", 8000)
    const Buy = Cart.split("Buy", {
      fast: Workflow.call(Quote, () => 1000),
      slow: Workflow.call(Quote, () => 4000),
      deposit: ({ run }) => bank.pay("deposit", run)
    })
      .journal({ deposit: Schema.String })
      .undo({ deposit: bank.refund })
      .join(Join.any, done)
    const quote = Quote.implement({ Ask: ({ payload, to }) => Effect.as(Effect.sleep(payload), to.Quoted()) })
    yield* boot(Layer.provide(Durable.layer(Cart.implement({ Buy }), abruptly), Durable.layer(quote)))
    yield* Durable.start(Cart, [], { id: "c" })
    expect([yield* resultOf(bank), warnings]).toEqual([["Done"], []])
  })
)
