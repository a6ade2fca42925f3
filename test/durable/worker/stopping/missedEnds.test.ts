/** What a late run makes of work that ended while it was away. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import * as shop from "../limits/shop.ts"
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
  Sale,
  salesOf,
  serveExcept,
  untilSecond
} from "./family.ts"

/** Executes the children throughout, and the parent except from the second 1 until `second`. */
const withParentAway = <A, E, R = never>(
  bank: Bank,
  cart: CartWorkflow,
  second: number,
  meanwhile?: Effect.Effect<A, E, R>
) =>
  Effect.gen(function* () {
    yield* Effect.andThen(boot(salesOf(bank)), Effect.flatMap(boot(cartsOf(cart)), Effect.delay(1000)))
    if (meanwhile !== undefined) yield* meanwhile
    yield* Effect.andThen(untilSecond(second), boot(cartsOf(cart)))
  })

const start = (...lines: Array<ReturnType<typeof line>>) => Durable.start(Cart, lines, { id: "c" })

const insured = (bank: Bank) =>
  Cart.split("Buy", {
    a: Workflow.call(Sale, ({ payload }) => payload[0]!),
    insurance: ({ run }) => Effect.mapError(bank.pay("insurance", run), () => "down")
  })
    .journal({ insurance: Schema.String })
    .undo({ insurance: bank.refund })

type Insured = ReturnType<typeof insured>

it.live.each<[string, string, number, (branches: Insured) => unknown]>([
  ["has used up its retries", "Done", 2, (all) => all.policy({ insurance: (work) => work.retry({ times: 1 }) })],
  ["was caught", "Done", 1, (all) => all.policy({ insurance: (work) => work.catch(() => "none") })],
  [
    "was skipped by a guard",
    "Done",
    0,
    (all) => all.policy({ insurance: (work) => work.guard(() => Effect.fail("skip")).catch(() => "none") })
  ],
  [
    "timed out first",
    "Done",
    1,
    (all) => all.policy({ insurance: (work) => work.retry({ delay: 40_000 }).timeout(10_000) })
  ],
  ["has attempts left", "GaveUp", 1, (all) => all.policy({ insurance: (work) => work.retry({ delay: 40_000 }) })],
  [
    "times out later",
    "GaveUp",
    1,
    (all) => all.policy({ insurance: (work) => work.retry({ delay: 40_000 }).timeout(35_000) })
  ],
  [
    "would be retried after its timeout",
    "GaveUp",
    1,
    (all) => all.policy({ insurance: (work) => work.retry({ delay: 40_000 }).timeout(10_000).retry({ times: 9 }) })
  ]
])(
  "beside a punctual child, a branch that %s leads to %s, and sends no late request",
  ([, exit, requests, withPolicy]) =>
    playFamily(function* ({ bank }) {
      const Buy = untyped<Insured>(withPolicy(insured(bank)))
        .join(Join.allSettled, done)
        .timeout(30_000)
        .catch(giveUp)
      bank.down.add("insurance")
      yield* Effect.andThen(start(line("a", 5)), withParentAway(bank, Cart.implement({ Buy }), 60))
      expect([(yield* resultOf(bank))[0], bank.timesOf("insurance").length]).toEqual([exit, requests])
    })
)

it.live("a branch whose failure was too large to store sends no request after the deadline", () =>
  playFamily(function* ({ bank }) {
    const Buy = Cart.split("Buy", {
      a: Workflow.call(Sale, ({ payload }) => payload[0]!),
      insurance: ({ run }) => Effect.mapError(bank.pay("insurance", run), () => "down ".repeat(500))
    })
      .journal({ insurance: Schema.String })
      .policy({ insurance: (work) => work.guard((call) => call) })
      .join(Join.allSettled, done)
      .timeout(30_000)
      .catch(giveUp)
    const carts = Durable.layer(Cart.implement({ Buy }), { payloadLimit: 1024, shutdownTimeout: 0 })
    bank.down.add("insurance")
    yield* Effect.all([start(line("a", 5)), boot(salesOf(bank)), Effect.flatMap(boot(carts), Effect.delay(1000))])
    yield* Effect.all([untilSecond(60), boot(carts), untilSecond(61)])
    expect([(yield* Durable.get(Cart, "c")).state, bank.timesOf("insurance").length]).toEqual(["GaveUp", 1])
  })
)

const waiting = { delay: 100_000 }

it.live.each<[string, string, shop.Form]>([
  [
    "an item's timeout before the join's",
    "Done +b",
    (bank) =>
      shop
        .items(bank, "ab")
        .policy((item) => item.retry(waiting).timeout(10_000))
        .undo(bank.refund)
        .join(Join.allSettled, shop.done)
        .timeout(40_000)
        .catch(shop.giveUp)
  ],
  [
    "an item's timeout before a timer",
    "Done",
    (bank) =>
      shop
        .items(bank, "a")
        .policy((item) => item.retry(waiting).timeout(10_000))
        .join(Join.allSettled, shop.done)
        .after(40_000, shop.giveUp)
  ],
  [
    "`within` before a timeout",
    "Done",
    (bank) =>
      shop
        .items(bank, "a")
        .policy((item) => item.retry(waiting))
        .join(Join.allSettled({ within: 10_000 }), shop.done)
        .timeout(40_000)
        .catch(shop.giveUp)
  ],
  [
    "a timeout before a timer",
    "Done",
    (bank) => shop.task(bank).retry(waiting).timeout(10_000).catch(shop.done).after(40_000, shop.giveUp)
  ],
  [
    "a timer before a timeout",
    "GaveUp",
    (bank) => shop.task(bank).retry(waiting).timeout(40_000).catch(shop.done).after(10_000, shop.giveUp)
  ],
  [
    "an inner timeout before an outer one",
    "Done",
    (bank) => shop.task(bank).retry(waiting).timeout(10_000).catch(shop.done).timeout(40_000).catch(shop.giveUp)
  ]
])("of two deadlines that pass during downtime, the earlier one decides: %s", ([, expected, form]) =>
  shop.playShop(function* ({ bank }) {
    const shops = shop.shopsOf(form(bank))
    bank.down.add("a")
    yield* Effect.all([
      shop.startShop(),
      Effect.flatMap(boot(shops), Effect.delay(3000)),
      untilSecond(200),
      boot(shops)
    ])
    expect([yield* shop.outcomeOf(bank), bank.timesOf("a").length]).toEqual([expected, 1])
  })
)

describe("a late parent that gives up", () => {
  const cancelAt = (second: number) =>
    Effect.andThen(untilSecond(second), Durable.signal(Cart, "c", { signal: "Cancel" }))
  const cancellable = Cart.implement({ Buy: allSales.on({ Cancel: giveUp }) })

  it.live.each(["a signal", "an operator"])("it undoes children that had ended before %s cancelled", (who) =>
    playFamily(function* ({ bank }) {
      const cancelling = Effect.gen(function* () {
        yield* who === "a signal" ? cancelAt(20) : Effect.delay(Durable.cancel(Cart, "c"), 19_000)
      })
      yield* Effect.andThen(start(line("a", 5), line("b", 5)), withParentAway(bank, cancellable, 20, cancelling))
      expect((yield* resultOf(bank)).slice(1)).toEqual(["parcel a", "parcel b"])
    })
  )

  it.live("it undoes a batch that is still under way, and is cancelled soon after a deploy", () =>
    playFamily(function* ({ bank, warnings }) {
      yield* start(line("a", 5), line("b", 500))
      yield* Effect.all([withParentAway(bank, cancellable, 40), cancelAt(50)])
      expect([yield* resultOf(bank), warnings]).toEqual([["GaveUp", "parcel a"], []])
    })
  )

  it.live.each(outages)(
    "a harmless reminder before the end of that period does not keep the parcel back (%s)",
    (outage) =>
      playFamily(function* (world) {
        const cart = Cart.implement({
          Buy: oneSale.on({ Cancel: giveUp }).remind("nudge", 15_000, ({ stay }) => stay())
        })
        yield* Effect.all([start(line("a", 20, "ShipFinal")), serveExcept(world, cart, outage, [8, 60]), cancelAt(40)])
        const isCharged = (yield* resultOf(world.bank)).includes("a")
        expect(world.bank.timesOf("parcel a").length).toBe(isCharged ? 1 : 0)
      })
  )

  it.live.each(Object.entries(cartsWithDeadlines))("under `work`, %s stops a child that is really late", ([, cart]) =>
    playFamily(function* (world) {
      yield* Effect.andThen(start(line("a", 100)), serveExcept(world, cart, "a gap between calls of `work`", [8, 60]))
      expect([yield* resultOf(world.bank), world.warnings]).toEqual([["GaveUp"], []])
    })
  )
})

it.live("a split with a child that has ended can pause again after it was resumed", () =>
  playFamily(function* ({ bank, warnings }) {
    const Buy = Cart.split("Buy", {
      a: Workflow.call(Sale, () => line("a")),
      b: Workflow.call(Sale, () => line("b", 600))
    }).join(Join.all, done)
    yield* Effect.all([start(), boot(salesOf(bank)), boot(cartsOf(Cart.implement({ Buy })))])
    for (const _ of [1, 2]) {
      yield* Effect.delay(Durable.pause(Cart, "c"), 3000)
      expect([(yield* Effect.delay(Durable.get(Cart, "c"), 7000)).status, warnings]).toEqual(["paused", []])
      yield* Durable.resume(Cart, "c")
    }
  })
)

it.live("a child that its late parent signals in the middle of a step answers when that step ends", () =>
  playFamily(function* ({ bank }) {
    class Asked extends Workflow.durable("Asked", { timeout: "1 hour" })
      .signal("Ask", Schema.Void, { reply: Schema.String, early: "keep" })
      .state("Work", Schema.Void, ["Wait"])
      .state("Wait", Schema.Void, ["Answered"])
      .exit("Answered")
      .start("Work") {}
    const asked = Asked.implement({
      Work: ({ to }) => Effect.as(Effect.sleep(10_000), to.Wait()),
      Wait: Asked.wait("Wait", { Ask: ({ to }) => to.Answered().reply("yes") })
    })
    const ask = Effect.flatMap(Durable.list(Asked), ([child]) => Durable.signal(Asked, child!.id, { signal: "Ask" }))
    const Buy = Cart.task(
      "Buy",
      Workflow.call(Asked, () => {}, { Answered: done })
    ).on({ Cancel: ({ stay }) => Effect.as(ask, stay()) })
    const away = withParentAway(
      bank,
      untyped(Cart.implement({ Buy })),
      5,
      Durable.signal(Cart, "c", { signal: "Cancel" })
    )
    yield* Effect.provide(Effect.all([start(), away, untilSecond(11)]), Durable.layer(asked, { shutdownTimeout: 0 }))
    expect((yield* Durable.get(Cart, "c")).status).toBe("done")
  })
)

it.live.each([
  ["before the only child's end", 10, [line("a", 15)]],
  ["between the ends of two children", 10, [line("a", 5), line("b", 15)]],
  ["before the next child is called", 1, [line("a", 5), line("b", 5)]]
] as const)("a late parent handles a `Cancel` that was sent %s", ([, concurrency, lines]) =>
  playFamily(function* ({ bank }) {
    const cart = Cart.implement({ Buy: eachSale(concurrency).join(Join.all, done).on({ Cancel: giveUp }) })
    const cancel = Effect.delay(Durable.signal(Cart, "c", { signal: "Cancel" }), 9000)
    yield* Effect.andThen(start(...lines), withParentAway(bank, cart, 30, cancel))
    expect((yield* resultOf(bank)).filter((kept) => !kept?.startsWith("parcel"))).toEqual(["GaveUp"])
  })
)

it.live("a signal that is sent during a pause is handled, even if the child had ended before it", () =>
  playFamily(function* ({ bank }) {
    const cart = Cart.implement({
      Buy: oneSale.on({ Cancel: ({ run, stay }) => Effect.as(bank.pay("tip", run), stay()) })
    })
    yield* Effect.all([start(line("a", 5)), boot(bothOf(bank, cart)), untilSecond(2), Durable.pause(Cart, "c")])
    yield* Effect.all([untilSecond(20), Durable.signal(Cart, "c", { signal: "Cancel" }), Durable.resume(Cart, "c")])
    expect(yield* resultOf(bank)).toEqual(["Done", "a", "parcel a", "tip"])
  })
)

it.live("terminating a child that a deploy has made unreadable wakes its parent immediately", () =>
  playFamily(function* ({ bank }) {
    const cart = Cart.implement({ Buy: oneSale.catch(giveUp) })
    yield* Effect.andThen(start(line("a", 5)), Effect.flatMap(boot(bothOf(bank, cart)), Effect.delay(2000)))
    const Changed = Workflow.durable("Sale", { timeout: "1 day" })
      .state("Other", Schema.Void, ["Shipped"])
      .exit("Shipped")
      .start("Other")
    yield* Effect.all([
      boot(Durable.layer(Changed.implement({ Other: ({ to }) => to.Shipped() }))),
      boot(cartsOf(cart)),
      untilSecond(10)
    ])
    const [child] = yield* Durable.list(Sale)
    yield* Durable.cancel(Sale, child!.id, { compensate: false })
    expect([child!.status, (yield* Effect.delay(Durable.get(Cart, "c"), 100)).status]).toEqual(["blocked", "done"])
  })
)
