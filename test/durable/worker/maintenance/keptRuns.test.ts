/** Runs with steps to undo are never deleted, and must not keep the expired runs behind them from being deleted. */
import { expect, it } from "@effect/vitest"
import { Clock, Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { purgeExpired } from "../../../../src/durable/worker/maintenance/purgeExpired.ts"
import { abruptly, boot, chargeOf, connectTo, Order, play, shipOf, type World } from "../../../support/business.ts"

/** Cancels a shipping order for each id. The ids that begin with "owed" keep their charge. */
const cancelOrders = Effect.fnUntraced(function* ({ bank, memory }: World, ids: ReadonlyArray<string>) {
  bank.slow.set("parcel", 60_000)
  const order = Order.implement({ Charge: chargeOf(bank).undo(bank.refund), Ship: shipOf(bank) })
  const shutDown = yield* boot(Durable.layer(order))
  for (const id of ids) {
    yield* Durable.start(Order, id, { id })
    yield* Effect.delay(Durable.cancel(Order, id, { compensate: !id.startsWith("owed") }), 1000)
  }
  yield* Effect.delay(shutDown, 1000)

  const real = connectTo(memory)
  const read: Array<string> = []
  const journal: Durable.Journal = {
    ...real,
    expired: (...args) =>
      Effect.tap(real.expired(...args), (runs) => Effect.sync(() => read.push(...runs.map(({ id }) => id))))
  }
  const endedBefore = yield* Clock.currentTimeMillis
  const expiry = { workflow: "Order", status: "cancelled", endedBefore, withParent: false } as const
  const kept = new Set<string>()
  const purge = (limit: number) =>
    Effect.map(
      purgeExpired(journal, expiry, limit, (id, why) => kept.add(`${id}: ${why}`)),
      (runs) => runs.map(({ id }) => id)
    )
  return { kept, purge, read }
})

const ids = ["owed 1", "owed 2", "owed 3", "a", "owed 4", "b", "c", "d", "e"]

it.live("each batch deletes the oldest runs that have nothing to undo, and reports the others", () =>
  play(function* (world) {
    const { kept, purge } = yield* cancelOrders(world, ids)
    expect([yield* purge(2), yield* purge(2), yield* purge(2), yield* purge(2)]).toEqual([
      ["a", "b"],
      ["c", "d"],
      ["e"],
      []
    ])
    expect([...kept].sort()).toEqual([1, 2, 3, 4].map((n) => `owed ${n}: it has steps to undo`))
    expect(yield* Durable.counts(Order)).toEqual({ cancelled: 4 })
  })
)

it.live("a batch that follows a full one does not read the kept runs again", () =>
  play(function* (world) {
    const { purge, read } = yield* cancelOrders(world, ids)
    yield* purge(2)
    read.length = 0
    expect([yield* purge(2), read]).toEqual([
      ["c", "d"],
      ["c", "d"]
    ])
  })
)

it.live("a refunded run is kept if a shutdown had cut off its charge, which may still reach the bank", () =>
  play(function* (world) {
    const { bank } = world
    bank.slow.set("ada", 60_000)
    const Charge = chargeOf(bank).undo(bank.refund, { grace: "2 minutes" })
    const workers = Durable.layer(Order.implement({ Charge, Ship: shipOf(bank) }), abruptly)
    const shutDown = yield* boot(workers)
    yield* Effect.andThen(Durable.start(Order, "ada", { id: "late" }), Effect.delay(shutDown, 1000))
    yield* Durable.cancel(Order, "late")
    yield* Effect.provide(Effect.sleep("10 minutes"), Layer.fresh(workers))

    const { kept, purge } = yield* cancelOrders(world, ["a"])
    expect([yield* purge(10), [...kept]]).toEqual([["a"], ["late: it has steps to undo"]])
  })
)
