/** Whichever write of a run is slow or has to be repeated, the journal ends up with what an undisturbed run stores. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { metadataEntryName } from "../../../../src/durable/journal/storedNames.ts"
import { type Bank, boot, connectTo, everySecond, playWith } from "../../../support/business.ts"
import { type Change, rowsOf } from "./wrappedJournals.ts"

class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .store({ address: Schema.String, paid: Schema.Int }, { address: "old street", paid: 0 })
  .signal("Move", Schema.String, { reply: Schema.String })
  .event("Paid", Schema.String, { keep: "all" })
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Shipped"])
  .exit("Shipped", Schema.String)
  .start("Pay") {}

class Payout extends Workflow.durable("Payout", { timeout: "1 day" })
  .state("Send", Schema.String, ["Sent"])
  .exit("Sent")
  .start("Send") {}

const playWithPayouts = playWith(Layer.merge(Durable.client(Order), Durable.client(Payout)))

const payees = ["ada", "bob", "cyd"]
const name = ({ item }: { readonly item: string }) => item

const payAll = (bank: Bank) =>
  Order.forEach(
    "Pay",
    () => payees,
    ({ item, run }) => bank.pay(item, run),
    { name }
  )

const payments = {
  "items with an undo": (bank: Bank) =>
    payAll(bank)
      .undo(bank.refund, { grace: 0 })
      .journal(Schema.String)
      .join(Join.all, ({ to }) => to.Ship()),
  "items that retry while the run is idle": (bank: Bank) =>
    payAll(bank)
      .undo(bank.refund, { grace: 0 })
      .journal(Schema.String)
      .policy((item) => item.retry({ times: 5, delay: "12 seconds", maxDelay: "12 seconds" }))
      .join(Join.all, ({ to }) => to.Ship()),
  "items that catch their failures": (bank: Bank) =>
    payAll(bank)
      .journal(Schema.String)
      .policy((item) => item.catch(({ run }) => bank.pay("voucher", run)))
      .join(Join.all, ({ to }) => to.Ship()),
  "items that change the store and emit events": (bank: Bank) =>
    Order.forEach(
      "Pay",
      () => payees,
      function* ({ emit, item, run, store }) {
        yield* bank.pay(item, run)
        yield* emit.Paid(item)
        yield* store.update("paid", (paid) => paid + 1)
      },
      { name }
    )
      .journal(Schema.Void)
      .join(Join.all, ({ to }) => to.Ship()),
  "items that call children": () =>
    Order.forEach(
      "Pay",
      () => payees,
      Workflow.call(Payout, ({ item }) => item),
      { name }
    ).join(Join.all, ({ to }) => to.Ship()),
  "a task that retries": (bank: Bank) =>
    Order.task("Pay", ({ run, to }) => Effect.as(bank.pay("ada", run), to.Ship()))
      .retry({ times: 5, delay: "12 seconds", maxDelay: "12 seconds" })
      .undo(bank.refund, { grace: 0 })
}

type Kind = keyof typeof payments
type Commit = ReturnType<Durable.Journal["commit"]>

/** The payments of these kinds fail at first. */
const isBankDown = (kind: Kind) => /retr|catch/.test(kind)

const workersOf = (kind: Kind, bank: Bank) => {
  // The cast is safe because each kind is a handler of `Pay`, to which `.on` adds the same signal.
  const pay = payments[kind](bank) as ReturnType<(typeof payments)["items that call children"]>
  const order = Order.implement({
    Pay: pay.on({ Move: ({ signal, stay, store }) => Effect.as(store.set("address", signal), stay("noted")) }),
    Ship: function* ({ run, store, to }) {
      yield* bank.pay("parcel", run)
      return to.Shipped(yield* store.get("address"))
    }
  })
  const payout = Payout.implement({
    Send: Payout.task("Send", ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Sent())).retry(
      everySecond(1)
    )
  })
  return Layer.provide(Durable.layer(order), Durable.layer(payout))
}

const outageMillis = 1400
const unavailable = Effect.fail(new Durable.JournalUnavailable({ reason: "cut off" }))

const disturbances = {
  "is slow": (commit: Commit): Commit => Effect.delay(commit, outageMillis),
  "fails for a while": (commit: Commit): Commit => {
    let endsAt: number | undefined
    return Effect.clockWith((clock) => {
      endsAt ??= clock.currentTimeMillisUnsafe() + outageMillis
      return clock.currentTimeMillisUnsafe() < endsAt ? unavailable : commit
    })
  }
}

/** The items end half a second apart, and a signal comes between them, so that every write has a close successor. */
const playOrder = (kind: Kind, disturb: (commit: Commit, index: number) => Commit) =>
  playWithPayouts(function* ({ bank, memory }) {
    const journal = connectTo(memory)
    const unanswered = new Set<Change>()
    let [writeCount, hasOverlapped] = [0, false]
    const commit = (change: Change): Commit => {
      hasOverlapped ||= [...unanswered].some(({ run }) => run === change.run)
      unanswered.add(change)
      return Effect.tap(disturb(journal.commit(change), writeCount++), () =>
        Effect.sync(() => unanswered.delete(change))
      )
    }
    bank.slow.set("ada", 100).set("bob", 600).set("cyd", 9000)
    bank.down.add("parcel")
    if (isBankDown(kind)) bank.down.add("ada").add("bob")
    yield* boot(Layer.provide(workersOf(kind, bank), Layer.succeed(Durable.Journal, { ...journal, commit })))
    yield* Durable.start(Order, undefined, { id: "o" })
    const reply = yield* Effect.delay(Durable.signal(Order, "o", { signal: "Move", payload: "new street" }), 300)
    yield* Effect.sleep("5 seconds")
    for (const payee of payees) bank.down.delete(payee)
    yield* Effect.sleep("1 minute")

    const { cells, key, status } = (yield* journal.find("Order", "o"))!
    const { [metadataEntryName]: metadata = "{}" } = cells
    const whenBlocked = {
      status,
      store: [cells.address, cells.paid],
      metadata: Object.keys(JSON.parse(metadata)).sort(),
      rows: yield* rowsOf("Order", "o"),
      // The id of a child begins with a random prefix.
      toUndo: (yield* journal.toUndo(key, undefined, 100))
        .map(({ kind, name }) => `${kind} ${name.split("/").at(-1)}`)
        .sort()
    }
    bank.down.clear()
    yield* Durable.retry(Order, "o")
    const { payload } = yield* Durable.wait(Order, "o")
    const events = (yield* Stream.runCollect(Durable.stream(Order, "o"))).map(({ _tag }) => _tag).sort()
    const stored = { whenBlocked, reply, payload, events, statement: [...bank.statement].sort() }
    return { stored, hasOverlapped, writeCount }
  })

// The cast is safe because these are the object's own keys.
describe.each(Object.keys(payments) as Array<Kind>)("a run with %s", (kind) => {
  it.live.each(Object.entries(disturbances))("stores the same whichever write %s", ([, disturb]) =>
    Effect.gen(function* () {
      const calm = yield* playOrder(kind, (commit) => commit)
      expect(calm.stored).toMatchObject({ whenBlocked: { status: "blocked" }, payload: "new street" })
      for (let n = 0; n < calm.writeCount; n++) {
        const disturbed = yield* playOrder(kind, (commit, index) => (index === n ? disturb(commit) : commit))
        expect(disturbed, `write ${n}`).toMatchObject({ stored: calm.stored, hasOverlapped: false })
      }
    })
  )
})

it.live("items that end while a write is in flight share the next one", () =>
  playWithPayouts(function* ({ bank, memory }) {
    const journal = connectTo(memory)
    let writeCount = 0
    const commit = (change: Change) =>
      Effect.delay(
        Effect.tap(journal.commit(change), () => Effect.sync(() => writeCount++)),
        5
      )
    const many = Array.from({ length: 200 }, (_, index) => `payee ${index}`)
    const order = Order.implement({
      Pay: Order.forEach(
        "Pay",
        () => many,
        ({ item, run }) => bank.pay(item, run),
        { name, concurrency: 100 }
      )
        .undo(bank.refund)
        .journal(Schema.String)
        .join(Join.all, ({ to }) => to.Ship())
        .on({ Move: ({ stay }) => stay("noted") }),
      Ship: ({ to }) => to.Shipped("")
    })
    yield* boot(Layer.provide(Durable.layer(order), Layer.succeed(Durable.Journal, { ...journal, commit })))
    yield* Durable.start(Order, undefined, { id: "o" })
    yield* Durable.wait(Order, "o")
    expect(bank.statement).toHaveLength(200)
    expect(writeCount).toBeLessThan(20)
  })
)
