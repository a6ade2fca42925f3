/** A parent handles its due signals and timers before its children start more work, and no child starves. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Struct } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot } from "../../../support/business.ts"
import { local, shareOf } from "../../../support/shares.ts"
import {
  allSales,
  bothOf,
  Cart,
  cartsOf,
  done,
  eachSale,
  giveUp,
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

describe.each(shareOf(outages))("a parent gives up, and its child becomes due later, both during %s", (outage) => {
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

  it.live("a signal that wins a race goes first", () =>
    playFamily(function* (world) {
      const branches = Cart.split("Buy", {
        sale: Workflow.call(Sale, () => line("a", 30, "ShipFinal")),
        cancel: Workflow.signal("Cancel")
      })
      yield* Durable.start(Cart, [], { id: "c" })
      yield* serveExcept(world, Cart.implement({ Buy: branches.join(Join.any, giveUp) }), outage, [8, 60])
      yield* Effect.andThen(untilSecond(20), sendCancel)
      expect(yield* resultOf(world.bank)).toEqual(["GaveUp"])
    })
  )

  it.live("a sibling's timeout that fails the join goes first", () =>
    playFamily(function* (world) {
      const sales = eachSale().policy((sale) => sale.timeout(({ item }) => (item.name === "a" ? 20_000 : 999_000)))
      yield* Durable.start(Cart, [line("a", 99), line("b", 30)], { id: "c" })
      yield* serveExcept(world, Cart.implement({ Buy: sales.join(Join.all, done).catch(giveUp) }), outage, [8, 60])
      expect(yield* resultOf(world.bank)).toEqual(["GaveUp"])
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

local.describe("children that must not overtake their parents", () => {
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
      const cart = Cart.implement({
        Buy: oneSale.on({ Cancel: ({ to }) => Effect.as(Effect.sleep(9000), to.GaveUp()) })
      })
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

  it.live.each([
    { busySeconds: 20, givesUp: true, parcels: [] },
    { busySeconds: 20, givesUp: false, parcels: [110] },
    { busySeconds: 99, givesUp: false, parcels: [130] }
  ])(
    "a child waits up to 30 seconds for a timer behind a full worker (busy: $busySeconds s, the timer gives up: $givesUp)",
    ({ busySeconds, givesUp, parcels }) =>
      playFamily(function* ({ bank }) {
        const Buy = oneSale
          .on({ Cancel: ({ to }) => Effect.as(Effect.sleep(busySeconds * 1000), to.GaveUp()) })
          .remind("nudge", 100_000, ({ stay, to }) => (givesUp ? to.GaveUp() : stay()))
        yield* Effect.andThen(boot(salesOf(bank)), boot(Durable.layer(Cart.implement({ Buy }), { concurrency: 1 })))
        yield* Durable.start(Cart, [line("a", 105)], { id: "c" })
        yield* Durable.start(Cart, [line("b", 999)], { id: "other" })
        yield* Effect.all([untilSecond(90), Durable.signal(Cart, "other", { signal: "Cancel" }), untilSecond(200)])
        expect(bank.timesOf("parcel a").map((millis) => Math.round(millis / 10_000) * 10)).toEqual(parcels)
      })
  )

  it.live("no child ships while a backlog of cancelled parents takes several calls of `work`", () =>
    playFamily(function* ({ bank }) {
      const Buy = oneSale.on({ Cancel: ({ to }) => Effect.as(Effect.sleep(1000), to.GaveUp()) })
      const both = Layer.provide(Durable.layer(Cart.implement({ Buy }), { concurrency: 1 }), salesOf(bank))
      const ids = [..."abcdefghijkl"]
      yield* Effect.forEach(ids, (id) => Durable.start(Cart, [line(id, 30)], { id }))
      yield* Durable.work(both)
      yield* Effect.forEach(ids, (id) => Durable.signal(Cart, id, { signal: "Cancel" }))
      for (const second of [60, 120, 180, 240])
        yield* Effect.andThen(untilSecond(second), Durable.work(both, { timeout: 10_000 }))
      expect(bank.statement.toSorted()).toEqual(ids.flatMap((id) => [`+${id}`, `-${id}`]).sort())
    })
  )
})

local.describe("children that must go on", () => {
  const reminding = Cart.implement({ Buy: oneSale.remind("nudge", 5000, ({ stay }) => stay.after(5000)) })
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

  it.live.each([line("a", 20, "ShipFinal"), line("a", 0, "Commit")])(
    "a child whose charge became final before the Cancel ships, despite an earlier reminder ($via)",
    (sale) =>
      playFamily(function* (world) {
        const Buy = oneSale.remind("nudge", 10_000, ({ stay }) => stay()).on({ Cancel: giveUp })
        yield* Durable.start(Cart, [sale], { id: "c" })
        yield* serveExcept(world, Cart.implement({ Buy }), "a shutdown", [8, 60])
        yield* Effect.andThen(untilSecond(30), sendCancel)
        expect((yield* resultOf(world.bank)).slice(1)).toEqual(["a", "parcel a"])
      })
  )

  it.live("a slow reminder leaves the child time to meet the parent's timeout", () =>
    playFamily(function* (world) {
      const Buy = oneSale
        .remind("nudge", 10_000, ({ stay }) => Effect.as(Effect.sleep(25_000), stay()))
        .timeout(80_000)
        .catch(giveUp)
      yield* Durable.start(Cart, [line("a", 20)], { id: "c" })
      yield* serveExcept(world, Cart.implement({ Buy }), "a crash", [8, 60])
      expect(yield* resultOf(world.bank)).toEqual(["Done", "a", "parcel a"])
    })
  )

  it.live.each(outages)("a waiting child answers its parent's handler promptly (after %s)", (outage) =>
    playFamily(function* (world) {
      const pinging = Effect.flatMap(Effect.delay(saleOf("a"), 50), (id) =>
        Durable.signal(Sale, id, { signal: "Ping" })
      )
      const Buy = allSales.on({ Cancel: ({ stay }) => Effect.as(Effect.orDie(pinging), stay()) })
      yield* Durable.start(Cart, [line("a", 0, "Listen")], { id: "c" })
      yield* serveExcept(world, Cart.implement({ Buy }), outage, [8, 60])
      yield* Effect.all([untilSecond(10), sendCancel, untilSecond(62)])
      expect(world.bank.statement).toEqual(["+a", "+parcel a"])
    })
  )

  it.live("a step that needs most of a call of `work` ends, although a slow reminder is due in each", () =>
    playFamily(function* ({ bank }) {
      const Buy = oneSale.remind("nudge", 5000, ({ stay }) => Effect.as(Effect.sleep(3000), stay.after(5000)))
      const working = Durable.work(bothOf(bank, Cart.implement({ Buy })), { timeout: 10_000 })
      bank.slow.set("parcel a", 7000)
      yield* Durable.start(Cart, [line("a", 20)], { id: "c" })
      for (const second of [0, 60, 120]) yield* Effect.andThen(untilSecond(second), working)
      expect(bank.statement).toEqual(["+a", "+parcel a"])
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
