/** The refund of a timed-out child, which begins before its join decides, costs no healthy run its turn. */
import { expect, it } from "@effect/vitest"
import { Array, Effect, Layer } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot } from "../../../support/business.ts"
import { Cart, cartsOf, done, eachSale, line, playFamily, resultOf, saleWorkflowOf, untilSecond } from "./family.ts"

const workersOf = (bank: Bank, concurrency: number, items = concurrency) => {
  const Buy = eachSale(items)
    .policy((sale) => sale.timeout(({ item }) => (item.name === "patient" ? 900_000 : 9000)))
    .join(Join.allSettled, done)
  const sales = Durable.layer(saleWorkflowOf(bank), { ...abruptly, concurrency })
  return Layer.provideMerge(cartsOf(Cart.implement({ Buy })), sales)
}

const late = (count: number) => Array.makeBy(count, (n) => line(`late${n}`, 10))

const peakRefunds = (bank: Bank) => {
  const times = bank.timesOf("refund")
  return Math.max(...times.map((from) => times.filter((at) => at >= from && at < from + 20_000).length))
}

it.live.each([
  [4, 1],
  [4, 2],
  [40, 2],
  [40, 20]
] as const)("%i healthy children ship after as many timeouts, with a `concurrency` of %i", ([count, concurrency]) =>
  playFamily(function* ({ bank, warnings }) {
    const healthy = Array.makeBy(count, (n) => `ok${n}`)
    bank.slow.set("refund", 20_000)
    for (const name of healthy) bank.slow.set(name, 6000)
    yield* boot(workersOf(bank, concurrency))
    yield* Durable.start(Cart, [...late(count), ...healthy.map((name) => line(name))], { id: "c" })
    const kept = healthy.flatMap((name) => [name, `parcel ${name}`]).sort()
    expect([yield* resultOf(bank), warnings]).toEqual([["Done", ...kept], []])
  })
)

it.live("children that time out together are refunded `concurrency` at a time, without gaps", () =>
  playFamily(function* ({ bank }) {
    bank.slow.set("refund", 20_000)
    yield* boot(workersOf(bank, 2, 21))
    yield* Durable.start(Cart, [...late(20), line("patient", 300)], { id: "c" })
    yield* untilSecond(220)
    expect([bank.statement.filter((entry) => entry.startsWith("-")).length, peakRefunds(bank)]).toEqual([20, 2])
    expect(yield* resultOf(bank)).toEqual(["Done", "parcel patient", "patient"])
  })
)

it.live("calls of `work` refund every timed-out child before the join decides", () =>
  playFamily(function* ({ bank }) {
    yield* Durable.start(Cart, [...late(4), line("patient", 100)], { id: "c" })
    const call = Durable.work(workersOf(bank, 1, 5), { timeout: "1 minute" })
    yield* Effect.forkScoped(Effect.forever(Effect.andThen(call, Effect.sleep(5000))))
    yield* untilSecond(90)
    expect(bank.timesOf("refund")).toHaveLength(4)
    expect(yield* resultOf(bank)).toEqual(["Done", "parcel patient", "patient"])
  })
)
