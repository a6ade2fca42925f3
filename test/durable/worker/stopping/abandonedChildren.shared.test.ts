/** A child that will be undone makes nothing final, and cannot be restarted into new work. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot } from "../../../support/business.ts"
import { local, shareOf } from "../../../support/shares.ts"
import {
  allSales,
  bothOf,
  Cart,
  done,
  eachSale,
  giveUp,
  line,
  outages,
  playFamily,
  resultOf,
  Sale,
  saleOf,
  serveExcept,
  untilSecond
} from "./family.ts"

const batch = Cart.implement({ Buy: allSales.on({ Cancel: giveUp }) })
const race = Cart.implement({ Buy: eachSale().join(Join.any, done) })
const finalLines = (waitSeconds: number) => ["a", "b", "c"].map((name) => line(name, waitSeconds, "ShipFinal"))

describe.each(
  shareOf([
    { by: "cancel", end: "cancelled" },
    { by: "timeout", end: "failed" },
    { by: "signal", end: "GaveUp" }
  ])
)("a batch whose children ship in a final state (stopped by: $by)", ({ by, end }) => {
  const startAndStop = function* (lines: ReturnType<typeof finalLines>, second: number) {
    yield* Durable.start(Cart, lines, { id: "c", timeout: by === "timeout" ? second * 1000 : undefined })
    yield* untilSecond(second)
    if (by === "cancel") yield* Durable.cancel(Cart, "c")
    if (by === "signal") yield* Durable.signal(Cart, "c", { signal: "Cancel" })
  }

  it.live("charges that are under way are refunded", () =>
    playFamily(function* ({ bank }) {
      for (const { name } of finalLines(0)) bank.slow.set(name, 5000)
      yield* boot(bothOf(bank, batch))
      yield* startAndStop(finalLines(0), 2)
      expect([yield* resultOf(bank), bank.statement.length]).toEqual([[end], 6])
    })
  )

  it.live("a delay that ends during a sibling's refund makes nothing final", () =>
    playFamily(function* ({ bank }) {
      bank.slow.set("refund", 15_000)
      yield* boot(bothOf(bank, batch))
      yield* startAndStop(finalLines(20), 10)
      expect(yield* resultOf(bank)).toEqual([end])
    })
  )

  it.live.each(outages)("a delay that ends after the stop makes nothing final (during %s)", (outage) =>
    playFamily(function* (world) {
      // Under `work`, each refund now needs a call of its own, so the parent consumes its cancellation.
      world.bank.slow.set("refund", 35_000)
      yield* serveExcept(world, batch, outage, [8, 40])
      yield* startAndStop(finalLines(20), 10)
      expect(yield* resultOf(world.bank)).toEqual([end])
    })
  )

  it.live.each(outages)("a delay that ended before the stop has made the charges final (during %s)", (outage) =>
    playFamily(function* (world) {
      yield* serveExcept(world, batch, outage, [8, 40])
      yield* startAndStop(finalLines(20), 30)
      expect(yield* resultOf(world.bank)).toEqual(expect.arrayContaining(["a", "b", "c"]))
    })
  )

  it.live("a parcel that has reached its final exit stays paid", () =>
    playFamily(function* ({ bank }) {
      bank.slow.set("parcel a", 1000).set("b", 9000)
      yield* boot(bothOf(bank, batch))
      yield* startAndStop([line("a", 0, "ShipToFinalExit"), line("b", 0, "ShipToFinalExit")], 2)
      expect(yield* resultOf(bank)).toEqual([end, "a", "parcel a"])
    })
  )

  it.live("a charge that ends during a shutdown is refunded", () =>
    playFamily(function* ({ bank }) {
      bank.slow.set("a", 4000)
      yield* Effect.forkScoped(Effect.delay(yield* boot(bothOf(bank, batch)), 1000))
      yield* startAndStop([line("a", 0, "ShipFinal")], 2)
      yield* Effect.andThen(untilSecond(60), boot(bothOf(bank, batch)))
      expect([yield* resultOf(bank), bank.statement]).toEqual([[end], ["+a", "-a"]])
    })
  )
})

local.describe("children and grandchildren that reach a final state late", () => {
  it.live("a child that times out itself, long after its parent was cancelled, is refunded", () =>
    playFamily(function* (world) {
      yield* serveExcept(world, batch, "a shutdown", [8, 3600])
      yield* Durable.start(Cart, finalLines(20), { id: "c" })
      yield* Effect.andThen(untilSecond(10), Durable.cancel(Cart, "c"))
      expect(yield* resultOf(world.bank)).toEqual(["cancelled"])
    })
  )

  it.live("a grandchild was stopped when its grandparent was cancelled", () =>
    playFamily(function* (world) {
      class Day extends Workflow.durable("Day", { timeout: "2 days" })
        .state("Sell", Schema.Void, ["Over"])
        .exit("Over")
        .start("Sell") {}
      const day = Day.implement({
        Sell: Workflow.call(Cart, () => finalLines(20), { Done: ({ to }) => to.Over(), GaveUp: ({ to }) => to.Over() })
      })
      yield* serveExcept(world, batch, "a shutdown", [8, 40])
      const starting = Effect.andThen(Durable.start(Day, undefined, { id: "d" }), untilSecond(8))
      yield* Effect.provide(starting, Durable.layer(day, abruptly))
      yield* Effect.provide(Durable.cancel(Day, "d"), Durable.client(Day))
      yield* Effect.all([untilSecond(45), boot(Durable.layer(day)), untilSecond(60)])
      expect(world.bank.statement.toSorted()).toEqual(["+a", "+b", "+c", "-a", "-b", "-c"])
    })
  )

  it.live("the losers of a race do not enter their final states", () =>
    playFamily(function* ({ bank }) {
      bank.slow.set("a", 5000).set("b", 5000)
      yield* Effect.andThen(boot(bothOf(bank, race)), Durable.start(Cart, finalLines(0), { id: "c" }))
      expect(yield* resultOf(bank)).toEqual(["Done", "c", "parcel c"])
    })
  )

  it.live("a child that an operator pauses enters its final state, and ships later", () =>
    playFamily(function* ({ bank }) {
      bank.slow.set("a", 3000)
      yield* Effect.andThen(boot(bothOf(bank, batch)), Durable.start(Cart, [line("a", 0, "ShipFinal")], { id: "c" }))
      const id = yield* Effect.delay(saleOf("a"), 1000)
      yield* Effect.andThen(Durable.pause(Sale, id), untilSecond(10))
      expect(yield* Durable.get(Sale, id)).toMatchObject({ status: "paused", state: "ShipFinal" })
      yield* Durable.resume(Sale, id)
      expect(yield* resultOf(bank)).toEqual(["Done", "a", "parcel a"])
    })
  )
})

local.describe("an operator restarts a child", () => {
  it.live.each(["retry", "move"])("a blocked loser cannot be restarted while it is refunded (by: %s)", (how) =>
    playFamily(function* ({ bank }) {
      bank.down.add("parcel a")
      bank.slow.set("refund", 10_000)
      yield* boot(bothOf(bank, race))
      yield* Durable.start(Cart, [line("a"), line("b", 60), line("c", 2)], { id: "c" })
      const id = yield* Effect.delay(saleOf("a"), 5000)
      bank.down.clear()
      const retrying = how === "retry" ? Durable.retry(Sale, id) : Durable.retry(Sale, id, { from: { ShipFinal: "a" } })
      expect(yield* Effect.flip(retrying)).toMatchObject({ _tag: "RunNotReady", status: "undoing" })
      expect(yield* resultOf(bank)).toEqual(["Done", "c", "parcel c"])
    })
  )

  it.live.each([3, 10])("a blocked child of a rollback that times out does not ship (retried after %d s)", (second) =>
    playFamily(function* ({ bank }) {
      bank.down.add("parcel a").add("parcel b")
      bank.slow.set("refund", 60_000)
      yield* boot(bothOf(bank, batch))
      yield* Durable.start(Cart, [line("a"), line("b")], { id: "c", compensationTimeout: 5000 })
      yield* Effect.all([untilSecond(1), Durable.cancel(Cart, "c"), untilSecond(second)])
      bank.down.clear()
      yield* Effect.andThen(Effect.ignore(Durable.retry(Sale, yield* saleOf("a"))), untilSecond(120))
      bank.slow.clear()
      yield* Durable.undoAgain(Cart, "c")
      expect((yield* resultOf(bank)).slice(1)).toEqual([])
    })
  )

  it.live("a blocked child of an open race is retried, and wins", () =>
    playFamily(function* ({ bank }) {
      bank.down.add("parcel a").add("parcel b")
      yield* Effect.andThen(boot(bothOf(bank, race)), Durable.start(Cart, [line("a"), line("b")], { id: "c" }))
      const id = yield* Effect.delay(saleOf("a"), 9000)
      bank.down.clear()
      yield* Durable.retry(Sale, id)
      expect(yield* resultOf(bank)).toEqual(["Done", "a", "parcel a"])
    })
  )
})
