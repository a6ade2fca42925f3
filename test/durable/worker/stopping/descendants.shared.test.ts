/** Once a run is cancelled, times out or rolls back, no descendant that it will undo starts new work. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema, Struct } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import {
  abruptly,
  allOrders,
  Bank,
  Batch,
  batchAfter,
  boot,
  chargeOf,
  Down,
  everySecond,
  Order,
  orderOf,
  play,
  shipOf
} from "../../../support/business.ts"
import { local, shareOf } from "../../../support/shares.ts"

const rows = ["a", "b", "c"]
const allRefunded = ["+a", "+b", "+c", "-a", "-b", "-c"]
const batches = Durable.layer(Batch.implement({ All: allOrders }), abruptly)
type Shipping = Pick<Workflow.Context<typeof Order, "Ship">, "run" | "to">

/** Each of these ways to ship sends a parcel more than ten seconds after the order began, if nothing stops it. */
const shipments = (bank: Bank) => {
  const Charge = chargeOf(bank).undo(bank.refund)
  const ship = ({ run, to }: Shipping) => Effect.as(bank.pay("parcel", run), to.Shipped())
  const slowCharge = Order.task("Charge", ({ payload, run, to }) =>
    Effect.andThen(bank.pay(payload, run), Effect.as(Effect.sleep(12_000), payload ? to.Ship() : to.Declined()))
  )
  const shipped = ({ to }: Shipping) => to.Shipped()
  const parcels = Order.forEach(
    "Ship",
    () => ["box", "parcel"],
    ({ item, run }) => (item === "box" ? Effect.sleep(12_000) : bank.pay(item, run)),
    { concurrency: 1 }
  )
  const packing = Order.task("Ship", ({ to }) => Effect.as(Effect.sleep(60_000), to.Shipped()))
  return {
    "a step": Order.implement({ Charge: slowCharge.undo(bank.refund), Ship: ship }),
    "a quick retry": Order.implement({ Charge, Ship: shipOf(bank).retry(everySecond(99)) }),
    "a slow retry": Order.implement({ Charge, Ship: shipOf(bank).retry({ times: 1, delay: 12_000 }) }),
    "a retry within a timeout": Order.implement({
      Charge,
      Ship: shipOf(bank).retry(everySecond(99)).timeout("1 hour")
    }),
    "a guard's attempt": Order.implement({ Charge, Ship: shipOf(bank).guard(Effect.delay(12_000)) }),
    "a poll": Order.implement({
      Charge,
      Ship: Order.poll("Ship", (context) => Effect.orElseSucceed(ship(context), () => context.pending), {
        schedule: "1 second"
      })
    }),
    "an item": Order.implement({ Charge, Ship: parcels.join(Join.all, shipped) }),
    "a branch's retry": Order.implement({
      Charge,
      Ship: Order.split("Ship", { parcel: ({ run }) => bank.pay("parcel", run) })
        .policy({ parcel: (branch) => branch.retry(everySecond(99)) })
        .join(Join.all, shipped)
    }),
    "a join function": Order.implement({
      Charge,
      Ship: Order.split("Ship", { box: () => Effect.sleep(12_000) }).join(Join.all, ship)
    }),
    "a catch": Order.implement({ Charge, Ship: packing.timeout(12_000).catch(ship) }),
    "a timer": Order.implement({ Charge, Ship: packing.after(12_000, ship) })
  }
}

describe.each(shareOf(Struct.keys(shipments(new Bank()))))("children that are about to ship (by: %s)", (way) => {
  const begin = function* (bank: Bank, timeout?: number) {
    bank.down.add("parcel")
    bank.slow.set("refund", 15_000)
    const order: Workflow.Workflow<typeof Order, unknown, never> = shipments(bank)[way]
    const workers = Durable.layer(order, abruptly)
    yield* Durable.start(Batch, rows, { id: "b", timeout })
    return { workers, stopOrders: yield* boot(workers) }
  }

  it.live("the children ship if nothing stops their parent", () =>
    play(function* ({ bank }) {
      yield* begin(bank)
      yield* Effect.andThen(boot(batches), Effect.sleep(10_000))
      bank.down.clear()
      expect([(yield* batchAfter("1 minute")).status, bank.statement.length]).toEqual(["done", 6])
    })
  )

  it.live.each(
    ["cancel", "timeout", "move"].flatMap((end) =>
      ["nothing", "the parent", "everything"].map((down) => ({ down, end }))
    )
  )("no child ships, and each is refunded (parent stopped by: $end, down meanwhile: $down)", ({ down, end }) =>
    play(function* ({ bank }) {
      const { stopOrders, workers } = yield* begin(bank, end === "timeout" ? 5500 : undefined)
      const parents = end === "move" ? Durable.layer(Batch.implement({ All: allOrders.timeout(1000) })) : batches
      const stopParents = yield* boot(parents)
      yield* Effect.sleep(2500)
      if (down !== "nothing") yield* stopParents
      if (down === "everything") yield* stopOrders
      if (end === "cancel") yield* Durable.cancel(Batch, "b")
      if (end === "move") yield* Durable.retry(Batch, "b", { from: { Cancelled: undefined } })
      yield* Effect.sleep(3000)
      bank.down.clear()
      if (down === "everything") yield* boot(workers)
      if (down !== "nothing") yield* Effect.delay(boot(parents), "2 minutes")
      const { status } = yield* batchAfter("1 minute")
      expect(status).toBe({ cancel: "cancelled", timeout: "failed", move: "undone" }[end])
      expect(bank.statement.toSorted()).toEqual(allRefunded)
    })
  )
})

local.describe("descendants of a stopped run", () => {
  it.live("a grandchild does not ship after another process has cancelled the batch", () =>
    play(function* ({ bank, memory }) {
      class Day extends Workflow.durable("Day", { timeout: "9 days" })
        .state("Sell", Schema.Void, ["Done"])
        .exit("Done")
        .start("Sell") {}
      const days = Durable.layer(
        Day.implement({
          Sell: Workflow.call(Batch, () => ["a"], { Done: ({ to }) => to.Done(), Cancelled: ({ to }) => to.Done() })
        })
      )
      const elsewhere = Effect.provide(Layer.provide(Durable.client(Day), Layer.succeed(Durable.Journal, make(memory))))
      bank.slow.set("a", 2000)
      yield* boot(Layer.merge(batches, Durable.layer(orderOf(bank))))
      yield* elsewhere(Durable.start(Day, undefined, { id: "d" }))
      yield* Effect.delay(yield* boot(days), 1700)
      yield* elsewhere(Durable.cancel(Day, "d"))
      yield* Effect.delay(boot(days), "1 minute")
      yield* Effect.sleep("1 minute")
      expect(bank.statement).toEqual(["+a", "-a"])
    })
  )

  it.live("a child does not ship while its cancelled parent waits out the grace period of another branch", () =>
    play(function* ({ bank }) {
      const All = Batch.split("All", { order: Workflow.call(Order, () => "a"), fee: ({ run }) => bank.pay("fee", run) })
        .journal({ fee: Schema.String })
        .undo({ fee: bank.refund })
        .join(Join.all, ({ results, to }) => (results.fee ? to.Done() : to.Cancelled()))
      bank.slow.set("a", 2000).set("fee", 20_000)
      yield* boot(Layer.merge(Durable.layer(Batch.implement({ All })), Durable.layer(orderOf(bank))))
      yield* Durable.start(Batch, [], { id: "b" })
      yield* Effect.delay(Durable.cancel(Batch, "b"), 1000)
      expect([(yield* batchAfter("1 minute")).status, bank.statement.toSorted()]).toEqual([
        "cancelled",
        ["+a", "+fee", "-a", "-fee"]
      ])
    })
  )

  it.live("a child that is stopped in a `forEach` waits for its open request, and its undo sees the store", () =>
    play(function* ({ bank }) {
      class Post extends Workflow.durable("Post", { timeout: "1 day" })
        .store({ sent: Schema.Int }, { sent: 0 })
        .state("Send", Schema.String, ["Sent"])
        .exit("Sent")
        .start("Send") {}
      const seen: Array<number> = []
      const Send = Post.forEach(
        "Send",
        () => [1, 2, 3],
        ({ item, payload, run, store }) => Effect.andThen(store.set("sent", item), bank.pay(payload, run)),
        { concurrency: 1 }
      )
        .journal(Schema.String)
        .undo((context) =>
          Effect.flatMap(context.store.get("sent"), (sent) => Effect.as(bank.refund(context), void seen.push(sent)))
        )
        .join(Join.all, ({ to }) => to.Sent())
      const All = Batch.forEach(
        "All",
        ({ payload }) => payload,
        Workflow.call(Post, ({ item }) => item)
      ).join(Join.all, ({ results, to }) => (results.length > 0 ? to.Done() : to.Cancelled()))
      bank.slow.set("a", 9000).set("b", 2000).set("c", 2000).set("refund", 1000)
      yield* boot(Layer.provide(Durable.layer(Batch.implement({ All })), Durable.layer(Post.implement({ Send }))))
      yield* Durable.start(Batch, rows, { id: "b" })
      yield* Effect.delay(Durable.cancel(Batch, "b"), 1000)
      yield* Effect.sleep("1 minute")
      expect([bank.statement.toSorted(), seen]).toEqual([allRefunded, [1, 1, 1]])
    })
  )

  it.live("no child ships when the rollback after a move times out", () =>
    play(function* ({ bank }) {
      for (const row of rows) bank.slow.set(row, 3000).set("refund", 30_000)
      yield* boot(
        Layer.merge(Durable.layer(Batch.implement({ All: allOrders.timeout(1000) })), Durable.layer(orderOf(bank)))
      )
      yield* Durable.start(Batch, rows, { id: "b", compensationTimeout: 1500 })
      yield* Effect.delay(Durable.retry(Batch, "b", { from: { Cancelled: undefined } }), 2000)
      expect((yield* batchAfter("5 minutes")).status).toBe("failed")
      bank.slow.clear()
      yield* Effect.andThen(Durable.undoAgain(Batch, "b"), Effect.sleep("1 minute"))
      expect(bank.statement.toSorted()).toEqual(allRefunded)
    })
  )
})

local.describe("refunds that fail while other children roll back", () => {
  const cancelWith = function* (
    bank: Bank,
    refund: (context: Parameters<Bank["refund"]>[0] & { input: string }) => Effect.Effect<void, Down>
  ) {
    for (const row of rows) bank.slow.set(row, 2000).set("refund", 500)
    const order = Order.implement({
      Charge: chargeOf(bank).undo(refund, { retry: everySecond(4) }),
      Ship: shipOf(bank)
    })
    yield* boot(Layer.merge(batches, Durable.layer(order)))
    yield* Durable.start(Batch, rows, { id: "b" })
    yield* Effect.delay(Durable.cancel(Batch, "b"), 1000)
    return [(yield* batchAfter("5 minutes")).status, bank.statement.slice(3).toSorted()]
  }

  it.live("refunds that need the lock of a sibling are made once that sibling is undone", () =>
    play(function* ({ bank }) {
      const result = yield* cancelWith(bank, (context) =>
        context.input === "a" || bank.statement.includes("-a") ? bank.refund(context) : Effect.fail(new Down())
      )
      expect(result).toEqual(["cancelled", ["-a", "-b", "-c"]])
    })
  )

  it.live("a brief outage of the bank loses no refund", () =>
    play(function* ({ bank }) {
      let failures = 3
      const result = yield* cancelWith(bank, (context) =>
        failures-- > 0 ? Effect.fail(new Down()) : bank.refund(context)
      )
      expect(result).toEqual(["cancelled", ["-a", "-b", "-c"]])
    })
  )

  it.live("a refund that never works has only its own attempts, and fails the parent", () =>
    play(function* ({ bank }) {
      bank.down.add("never")
      const result = yield* cancelWith(bank, (context) =>
        context.input === "c" ? Effect.asVoid(bank.pay("never", context.run)) : bank.refund(context)
      )
      expect([result, bank.timesOf("never").length]).toEqual([["failed", ["-a", "-b"]], 5])
    })
  )
})

local.describe("children that must go on", () => {
  const calling = Batch.task(
    "All",
    Workflow.call(Order, () => "a", { Shipped: ({ to }) => to.Done(), Declined: ({ to }) => to.Cancelled() })
  )

  it.live.each(["has no process", "is paused beyond its deadline", "is blocked"])(
    "a child ships while its parent %s",
    (parent) =>
      play(function* ({ bank }) {
        bank.slow.set("a", 5000)
        yield* boot(Durable.layer(orderOf(bank)))
        const stop = yield* boot(
          Durable.layer(Batch.implement({ All: calling.timeout(parent === "is blocked" ? 500 : "1 day") }))
        )
        yield* Durable.start(Batch, [], { id: "b", timeout: parent.includes("paused") ? 2000 : undefined })
        yield* Effect.delay(parent.includes("paused") ? Durable.pause(Batch, "b") : stop, 1000)
        yield* Effect.sleep("5 seconds")
        expect(bank.statement).toEqual(["+a", "+parcel"])
      })
  )

  it.live.each(["cancelled", "failed"])(
    "an uninterruptible call finishes before its parent rolls back (parent ends as: %s)",
    (end) =>
      play(function* ({ bank }) {
        bank.slow.set("a", 5000)
        yield* boot(Durable.layer(Batch.implement({ All: allOrders.guard(Effect.uninterruptible) })))
        yield* Durable.start(Batch, ["a"], { id: "b", timeout: end === "failed" ? 1000 : undefined })
        // A copy of the journal has workers of its own, so the child has to read its parent as another process would.
        const workers = Durable.layer(orderOf(bank))
        const stop = yield* Effect.provideService(Effect.delay(boot(workers), 100), Durable.Journal, {
          ...(yield* Durable.Journal)
        })
        if (end === "cancelled") yield* Effect.delay(Durable.cancel(Batch, "b"), 1000)
        yield* Effect.delay(stop, "10 seconds")
        const shippedElsewhere = bank.statement.includes("+parcel")
        yield* boot(workers)
        expect(shippedElsewhere).toBe(true)
        expect([(yield* batchAfter("5 minutes")).status, bank.statement]).toEqual([end, ["+a", "+parcel", "-a"]])
      })
  )
})
