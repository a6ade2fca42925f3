/** A parent handles its due signals and timers before its children start more work, and no child starves. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Struct } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { boot } from "./business.ts"
import {
  allSales,
  bothOf,
  Cart,
  cartsOf,
  done,
  eachSale,
  impatientCarts,
  line,
  oneSale,
  outages,
  playFamily,
  resultOf,
  Sale,
  saleOf,
  salesOf,
  serveExcept,
  untilSecond
} from "./family.ts"

const sendCancel = Durable.signal(Cart, "c", { signal: "Cancel" })

describe.each(outages)("a parent gives up, and its child becomes due later, both during %s", (outage) => {
  it.live.each(
    Struct.keys(impatientCarts).flatMap((by) => (["Ship", "ShipFinal"] as const).map((via) => ({ by, via })))
  )("the child is refunded, and does not ship (by: $by, state: $via)", ({ by, via }) =>
    playFamily(function* (world) {
      yield* Durable.start(Cart, [line("a", 30, via), line("b", 30, via)], { id: "c" })
      yield* serveExcept(world, impatientCarts[by], outage, [8, 60])
      if (by.includes("signal")) yield* Effect.andThen(untilSecond(20), sendCancel)
      expect([yield* resultOf(world.bank), world.bank.timesOf("parcel a")]).toEqual([["GaveUp"], []])
    })
  )

  it.live("a timer goes first even if the parent had no time to store it", () =>
    playFamily(function* (world) {
      yield* Durable.start(Cart, [line("a", 30)], { id: "c" })
      yield* serveExcept(world, impatientCarts["a join's timer"], outage, [1, 60])
      expect(yield* resultOf(world.bank)).toEqual(["GaveUp"])
    })
  )
})

it.live("a loser does not ship if the winner ended during a shutdown", () =>
  playFamily(function* (world) {
    world.bank.slow.set("parcel a", 10_000)
    yield* Durable.start(Cart, [line("a"), line("b", 30), line("c", 30, "ShipFinal")], { id: "c" })
    yield* serveExcept(world, Cart.implement({ Buy: eachSale().join(Join.any, done) }), "a shutdown", [8, 60])
    expect(yield* resultOf(world.bank)).toEqual(["Done", "a", "parcel a"])
  })
)

it.live("a child waits for a parent whose worker is full", () =>
  playFamily(function* ({ bank }) {
    const cart = Cart.implement({ Buy: oneSale.on({ Cancel: ({ to }) => Effect.as(Effect.sleep(9000), to.GaveUp()) }) })
    yield* Effect.andThen(boot(salesOf(bank)), boot(Durable.layer(cart, { concurrency: 1 })))
    yield* Durable.start(Cart, [line("a", 105)], { id: "c" })
    yield* Durable.start(Cart, [line("b", 999)], { id: "other" })
    yield* Effect.all([
      untilSecond(100),
      Durable.signal(Cart, "other", { signal: "Cancel" }),
      untilSecond(101),
      sendCancel
    ])
    expect(yield* resultOf(bank)).toEqual(["GaveUp"])
  })
)

describe("children that must go on", () => {
  const reminding = Cart.implement({ Buy: oneSale.after(5000, ({ stay }) => stay.after(5000)) })
  const slowToStay = Cart.implement({
    Buy: allSales.on({ Cancel: ({ stay }) => Effect.as(Effect.sleep(100_000), stay()) })
  })

  it.live.each([false, true])("a reminder is due in every call of `work` (it executes the parent: %s)", (hasParent) =>
    playFamily(function* ({ bank }) {
      yield* Effect.andThen(Durable.start(Cart, [line("a", 20)], { id: "c" }), Durable.work(bothOf(bank, reminding)))
      yield* untilSecond(60)
      yield* Durable.work<Sale, unknown, Durable.Journal>(hasParent ? bothOf(bank, reminding) : salesOf(bank), {
        timeout: 4000
      })
      expect(bank.timesOf("parcel a")).toEqual([hasParent ? 60_000 : 61_000])
    })
  )

  it.live("a parent that has been due for long, and has no process, delays no child", () =>
    playFamily(function* ({ bank }) {
      yield* Effect.andThen(Durable.start(Cart, [line("a", 20)], { id: "c" }), boot(salesOf(bank)))
      yield* Effect.all([untilSecond(3), yield* boot(cartsOf(reminding)), untilSecond(21)])
      expect(bank.statement).toEqual(["+a", "+parcel a"])
    })
  )

  it.live("a slow handler that began on time delays no child", () =>
    playFamily(function* ({ bank }) {
      yield* Effect.andThen(Durable.start(Cart, [line("a", 20)], { id: "c" }), boot(bothOf(bank, slowToStay)))
      yield* Effect.all([untilSecond(19), sendCancel, untilSecond(21)])
      expect(bank.statement).toEqual(["+a", "+parcel a"])
    })
  )

  it.live("a slow handler that began late delays a child by 30 seconds, during which it can be cancelled", () =>
    playFamily(function* (world) {
      yield* Durable.start(Cart, [line("a", 20), line("b", 20)], { id: "c" })
      yield* serveExcept(world, slowToStay, "a crash", [8, 60])
      yield* Effect.all([untilSecond(10), sendCancel, untilSecond(70)])
      yield* Effect.andThen(Durable.cancel(Sale, yield* saleOf("b")), untilSecond(100))
      expect([world.bank.timesOf("parcel a"), world.bank.timesOf("parcel b")]).toEqual([[90_000], []])
    })
  )

  it.live("a signal that the parent's state does not handle delays no child", () =>
    playFamily(function* (world) {
      yield* Durable.start(Cart, [line("a", 20)], { id: "c" })
      yield* serveExcept(world, Cart.implement({ Buy: allSales }), "a shutdown", [8, 60])
      yield* Effect.all([untilSecond(10), sendCancel, untilSecond(70)])
      expect(world.bank.timesOf("parcel a")).toEqual([60_000])
    })
  )
})
