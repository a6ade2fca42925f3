/** The failed refund of a timed-out child blocks its parent. Only an operator repeats it. */
import { expect, it } from "@effect/vitest"
import { Effect, Schedule } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot, Down } from "../../../support/business.ts"
import { untilSecond } from "../stopping/family.ts"
import {
  batch,
  buy,
  done,
  downUntil,
  hosts,
  ledgerOf,
  Parcel,
  type ParcelOptions,
  Purchase,
  playPurchase,
  retryAt,
  serve,
  statusAt,
  timedParcels,
  workersOf
} from "./parcels.ts"

/** The supplier "a" times out at once, and the join decides after 13 minutes. */
const buyInOutage = (bank: Bank, endSecond: number) =>
  Effect.all([downUntil(bank, endSecond, "refund", "pack a"), downUntil(bank, 780, "pack slow"), buy("a", "slow")])

it.live.each(hosts)("a hopeless refund blocks its batch after its own attempts, with %s", (host) =>
  playPurchase(function* (world) {
    const { bank } = world
    yield* Effect.all([serve(world, host, workersOf(bank, batch)), buyInOutage(bank, 1700)])
    expect(yield* statusAt(1700)).toBe("blocked")
    expect(bank.timesOf("refund").length).toBeLessThanOrEqual(12)
    yield* retryAt(1710)
    expect([yield* statusAt(1800), ledgerOf(bank)]).toEqual(["done", "+a +parcel slow +slow -a"])
  })
)

const isRetryable = (error: unknown) => !(error instanceof Down)

it.live.each<[string, NonNullable<ParcelOptions["undo"]>]>([
  ["`times: 0`", { retry: { times: 0, delay: 1000 } }],
  ["`while`", { retry: { times: 3, delay: 1000, while: isRetryable } }],
  ["`while` beside a computed delay", { retry: { times: 3, delay: () => 1000, while: isRetryable } }],
  ["`until`", { retry: { times: 3, until: (error) => !isRetryable(error) } }],
  ["a schedule", { retry: { schedule: Schedule.recurs(0) } }]
])("a refund is called once if %s forbids its retry", ([, undo]) =>
  playPurchase(function* ({ bank }) {
    yield* Effect.all([boot(workersOf(bank, batch, { undo })), buyInOutage(bank, 480)])
    expect([yield* statusAt(1200), bank.timesOf("refund").length]).toEqual(["blocked", 1])
  })
)

it.live("a refund is called once if it ends with a defect", () =>
  playPurchase(function* ({ bank }) {
    const refund: Bank["refund"] = (context) => Effect.orDie(bank.refund(context))
    yield* Effect.all([boot(workersOf(bank, batch, { refund })), buyInOutage(bank, 480)])
    expect([yield* statusAt(1200), bank.timesOf("refund").length]).toEqual(["blocked", 1])
  })
)

it.live.each<[string, number, (child: string) => Effect.Effect<unknown, unknown, Parcel | Purchase>]>([
  ["resolves the child", 540, (child) => Durable.resolve(Parcel, child, "refunded by hand")],
  ["ends the child's rollback", 180, (child) => Durable.cancel(Parcel, child, { compensate: false })],
  ["cancels the parent without compensation", 540, () => Durable.cancel(Purchase, "p", { compensate: false })]
])("no refund follows once an operator %s", ([, second, decide]) =>
  playPurchase(function* ({ bank }) {
    yield* Effect.all([boot(workersOf(bank, batch)), buyInOutage(bank, 480), untilSecond(second)])
    yield* decide((yield* Durable.list(Parcel)).find(({ id }) => id.endsWith(".a"))!.id)
    yield* untilSecond(1200)
    expect(bank.timesOf("refund").filter((at) => at > second * 1000)).toEqual([])
  })
)

it.live("the refund of a child that has not timed out has only its own attempts", () =>
  playPurchase(function* ({ bank }) {
    bank.down.add("refund")
    yield* Effect.all([boot(workersOf(bank, batch, { aborts: "slow" })), buy("slow")])
    expect([yield* statusAt(1200), bank.timesOf("refund").length]).toEqual(["blocked", 11])
  })
)

it.live("the retry of a blocked batch finishes the refunds of its timed-out children", () =>
  playPurchase(function* ({ bank }) {
    const Buy = timedParcels().join(Join.allSettled({ failures: 2 }), done)
    yield* Effect.all([downUntil(bank, 600, "refund"), downUntil(bank, 60, "pack a", "pack b")])
    yield* Effect.all([boot(workersOf(bank, Purchase.implement({ Buy }))), buy(..."abc"), retryAt(1200)])
    expect([yield* statusAt(1300), ledgerOf(bank)]).toEqual(["done", "+a +b +c +parcel c -a -b"])
  })
)
