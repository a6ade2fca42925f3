/** A deadline is compared with the time when the work ended, not the time when its parent was loaded. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema, Struct } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot } from "../../../support/business.ts"
import {
  allSales,
  bothOf,
  Cart,
  type CartWorkflow,
  cartsOf,
  cartsWithDeadlines,
  done,
  eachSale,
  giveUp,
  line,
  oneSale,
  outages,
  playFamily,
  resultOf,
  salesOf,
  serveExcept,
  untilSecond
} from "./family.ts"

/** The children keep their process, but the parent has none between the seconds 8 and 60. */
const loadLate = function* (bank: Bank, cart: CartWorkflow, ...lines: ReadonlyArray<ReturnType<typeof line>>) {
  yield* Effect.andThen(Durable.start(Cart, lines, { id: "c" }), boot(salesOf(bank)))
  yield* Effect.all([untilSecond(8), yield* boot(cartsOf(cart)), untilSecond(60), boot(cartsOf(cart))])
  return yield* resultOf(bank)
}

describe.each(Struct.keys(cartsWithDeadlines))("a parent is loaded after its deadline (%s)", (by) => {
  it.live.each(["Ship", "ShipFinal", "ShipToFinalExit"] as const)("a child that ended in time counts (%s)", (via) =>
    playFamily(function* ({ bank }) {
      expect(yield* loadLate(bank, cartsWithDeadlines[by], line("a", 15, via))).toEqual(["Done", "a", "parcel a"])
    })
  )

  it.live("a child that has finished despite a limit counts, but not after a timer has left the state", () =>
    playFamily(function* ({ bank }) {
      const expected = by.includes("timer") ? ["GaveUp", "parcel a"] : ["Done", "a", "parcel a"]
      expect(yield* loadLate(bank, cartsWithDeadlines[by], line("a", 40))).toEqual(expected)
    })
  )

  it.live.each([
    ["before the limit keeps its charge", 15, ["+a"]],
    ["after the limit is refunded", 25, ["+a", "-a"]]
  ] as const)(
    "a child whose delayed final state was due %s, although its cancellation came later",
    ([, dueAt, statement]) =>
      playFamily(function* ({ bank }) {
        const cart = cartsWithDeadlines[by]
        yield* Durable.start(Cart, [line("a", dueAt, "Commit")], { id: "c" })
        yield* Effect.flatMap(boot(bothOf(bank, cart)), Effect.delay(8000))
        yield* Effect.all([untilSecond(30), boot(cartsOf(cart)), untilSecond(33), boot(salesOf(bank)), untilSecond(45)])
        expect(bank.statement).toEqual(statement)
      })
  )

  it.live("an unfinished child is undone immediately", () =>
    playFamily(function* ({ bank }) {
      expect(yield* loadLate(bank, cartsWithDeadlines[by], line("a", 61))).toEqual(["GaveUp"])
      expect(bank.timesOf("refund")).toEqual([60_000])
    })
  )
})

describe.each(["timeout", "timer"])("a join is loaded after its %s", (by) => {
  const cartOf = (join: typeof allSales): CartWorkflow =>
    by === "timer"
      ? Cart.implement({ Buy: join.after(20_000, giveUp) })
      : Cart.implement({ Buy: join.timeout(20_000).catch(giveUp) })

  it.live("a race that was won in time keeps its winner", () =>
    playFamily(function* ({ bank }) {
      const cart = cartOf(eachSale().join(Join.allSettled({ until: () => true }), done))
      const result = yield* loadLate(bank, cart, line("late", 40), line("open", 99), line("a", 10))
      expect(result).toEqual(["Done", "a", "parcel a", "parcel late"])
    })
  )

  it.live("a quorum that was reached late counts, but not after a timer has left the state", () =>
    playFamily(function* ({ bank }) {
      const cart = cartOf(eachSale().join(Join.allSettled({ until: ({ successes }) => successes.length > 1 }), done))
      const kept = by === "timer" ? ["GaveUp"] : ["Done", "a", "b"]
      expect(yield* loadLate(bank, cart, line("a", 10), line("b", 40))).toEqual([...kept, "parcel a", "parcel b"])
    })
  )

  it.live("an item that had not begun is not started", () =>
    playFamily(function* ({ bank }) {
      const result = yield* loadLate(bank, cartOf(eachSale(1).join(Join.all, done)), line("a", 10), line("b"))
      expect([result, bank.timesOf("b"), bank.timesOf("refund")]).toEqual([["GaveUp", "parcel a"], [], [60_000]])
    })
  )

  it.live("a child that the parent had seen reach a final exit still counts", () =>
    playFamily(function* ({ bank }) {
      const result = yield* loadLate(bank, cartOf(allSales), line("a", 0, "ShipToFinalExit"), line("b", 10))
      expect(result).toEqual(["Done", "a", "b", "parcel a", "parcel b"])
    })
  )

  it.live("an earlier `within` decides the join", () =>
    playFamily(function* ({ bank }) {
      const cart = cartOf(eachSale().join(Join.allSettled({ within: 15_000 }), done))
      expect(yield* loadLate(bank, cart, line("a", 10), line("b", 99))).toEqual(["Done", "a", "parcel a"])
    })
  )

  it.live("a join function that hangs gets the whole time once more", () =>
    playFamily(function* ({ bank }) {
      const cart = cartOf(eachSale().join(Join.all, (context) => Effect.as(Effect.never, done(context))))
      expect([yield* loadLate(bank, cart, line("a", 10)), bank.timesOf("refund")]).toEqual([
        ["GaveUp", "parcel a"],
        [80_000]
      ])
    })
  )
})

describe("overdue reminders, restarts, retries and pauses", () => {
  it.live("only the reminders from before the work's end are sent, and a later child still counts", () =>
    playFamily(function* ({ bank }) {
      const Buy = eachSale()
        .join(Join.allSettled({ within: 40_000, until: ({ successes }) => successes.length > 1 }), done)
        .remind("nudge", 20_000, ({ run, stay }) => Effect.as(bank.pay("reminder", run), stay()))
        .after(35_000, giveUp)
      const result = yield* loadLate(bank, Cart.implement({ Buy }), line("a", 10), line("b", 30), line("c", 99))
      expect(result).toEqual(["Done", "a", "b", "parcel a", "parcel b", "reminder"])
    })
  )

  it.live("a batch goes on with its next item after an overdue reminder", () =>
    playFamily(function* ({ bank }) {
      const Buy = eachSale(1)
        .join(Join.all, done)
        .remind("nudge", 20_000, ({ run, stay }) => Effect.as(bank.pay("reminder", run), stay()))
      yield* loadLate(bank, Cart.implement({ Buy }), line("a", 10), line("b"))
      expect(bank.statement).toEqual(["+a", "+parcel a", "+reminder", "+b", "+parcel b"])
    })
  )

  it.live("a second restart, during the refund of an item that timed out, keeps the item that was in time", () =>
    playFamily(function* ({ bank }) {
      const sales = eachSale().policy((sale) => sale.timeout(15_000).catch(() => null))
      const carts = cartsOf(Cart.implement({ Buy: sales.join(Join.all, done).timeout(20_000).catch(giveUp) }))
      bank.slow.set("refund", 5000)
      yield* Effect.andThen(Durable.start(Cart, [line("a", 10), line("b", 999)], { id: "c" }), boot(salesOf(bank)))
      yield* Effect.all([untilSecond(8), yield* boot(carts), untilSecond(60)])
      yield* Effect.all([untilSecond(62), yield* boot(carts), untilSecond(90), boot(carts)])
      expect(yield* resultOf(bank)).toEqual(["Done", "a", "parcel a"])
    })
  )

  it.live("a child that ended while its parent was paused counts after the timeout", () =>
    playFamily(function* ({ bank }) {
      yield* Effect.andThen(
        boot(salesOf(bank)),
        boot(cartsOf(Cart.implement({ Buy: oneSale.timeout(20_000).catch(giveUp) })))
      )
      yield* Durable.start(Cart, [line("a", 10)], { id: "c" })
      yield* Effect.all([untilSecond(5), Durable.pause(Cart, "c"), untilSecond(60), Durable.resume(Cart, "c")])
      expect(yield* resultOf(bank)).toEqual(["Done", "a", "parcel a"])
    })
  )
})

describe.each(outages)("after %s", (outage) => {
  it.live("an interrupted join function gets the children that were in time again", () =>
    playFamily(function* (world) {
      const Buy = eachSale().join(Join.allSettled({ within: 4000 }), (context) =>
        Effect.as(Effect.sleep(9000), done(context))
      )
      yield* Durable.start(Cart, [line("a"), line("b", 99)], { id: "c" })
      yield* serveExcept(world, Cart.implement({ Buy }), outage, [8, 60])
      expect(yield* resultOf(world.bank)).toEqual(["Done", "a", "parcel a"])
    })
  )

  it.live("a stored item outlives its timeout", () =>
    playFamily(function* (world) {
      const { bank } = world
      const Buy = Cart.forEach(
        "Buy",
        () => ["a", "b"],
        ({ item, run }) => bank.pay(item, run)
      )
        .policy((item) => item.retry({ delay: 10_000 }).timeout(40_000))
        .undo(bank.refund)
        .journal(Schema.String)
        .join(Join.allSettled, done)
      bank.down.add("a").add("b")
      yield* Durable.start(Cart, [], { id: "c" })
      yield* serveExcept(world, Cart.implement({ Buy }), outage, [14, 60])
      yield* Effect.map(untilSecond(5), () => bank.down.delete("a"))
      expect(yield* resultOf(bank)).toEqual(["Done", "a"])
    })
  )
})
