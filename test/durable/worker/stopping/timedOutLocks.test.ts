/** A timed-out child whose join is still waiting for a sibling never keeps a lock that the sibling needs. */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot } from "../../../support/business.ts"
import { bootUntil } from "../decisions/mishaps.ts"
import { bothOf, Cart, done, giveUp, line, playFamily, resultOf, Sale, saleOf, untilSecond } from "./family.ts"

/** The sibling cannot be interrupted, and ends only once the sale has shipped or been refunded, or after 200 seconds. */
const withSibling = (bank: Bank) =>
  Cart.split("Buy", {
    a: Workflow.call(Sale, ({ payload }) => payload[0]!),
    sibling: () =>
      Effect.uninterruptible(Effect.repeat(Effect.sleep(2000), { times: 100, until: () => bank.statement.length > 1 }))
  })

const timed = (bank: Bank) => withSibling(bank).policy({ a: (call) => call.timeout(10_000) })

const start = (...sale: Parameters<typeof line>) => Durable.start(Cart, [line(...sale)], { id: "c" })

const settled = (bank: Bank) => Cart.implement({ Buy: timed(bank).join(Join.allSettled, done) })

it.live.each(
  Object.entries({
    allSettled: settled,
    "a caught timeout": (bank: Bank) =>
      Cart.implement({
        Buy: timed(bank).join(Join.allSettled, done).timeout("1 hour").catchTag("JoinTimeout", giveUp)
      }),
    "a caught race": (bank: Bank) => Cart.implement({ Buy: timed(bank).join(Join.any, done).catch(giveUp) }),
    "a caught Join.all": (bank: Bank) => Cart.implement({ Buy: timed(bank).join(Join.all, done).catch(giveUp) }),
    "Join.any": (bank: Bank) => Cart.implement({ Buy: timed(bank).join(Join.any, done) }),
    "a limit on failures": (bank: Bank) =>
      Cart.implement({ Buy: timed(bank).join(Join.allSettled({ failures: 1 }), done) }),
    "an uncaught timeout": (bank: Bank) =>
      Cart.implement({ Buy: timed(bank).join(Join.allSettled, done).timeout("1 hour") })
  })
)("a child is refunded at its timeout under %s", ([, cartOf]) =>
  playFamily(function* ({ bank, warnings }) {
    yield* Effect.all([boot(bothOf(bank, cartOf(bank))), start("a", 20), untilSecond(15)])
    expect([(yield* Durable.get(Cart, "c")).status, bank.statement, warnings]).toEqual(["done", ["+a", "-a"], []])
  })
)

it.live("a child goes on if its timeout is going to block the parent, whose retry then finds its outcome", () =>
  playFamily(function* ({ bank }) {
    const cart = Cart.implement({ Buy: timed(bank).join(Join.all, done) })
    yield* Effect.all([boot(bothOf(bank, cart)), start("a", 20), untilSecond(30)])
    expect((yield* Durable.get(Cart, "c")).status).toBe("blocked")
    yield* Durable.retry(Cart, "c")
    expect(yield* resultOf(bank)).toEqual(["Done", "a", "parcel a"])
  })
)

it.live("a request to a child that nobody needs any more is rejected within seconds", () =>
  playFamily(function* ({ bank }) {
    yield* Effect.all([boot(bothOf(bank, settled(bank))), start("a", 0, "Listen"), untilSecond(12)])
    const error = yield* Effect.flip(Effect.timeout(Durable.signal(Sale, yield* saleOf("a"), { signal: "Ping" }), 3000))
    expect(error._tag).toBe("RunNotFound")
  })
)

it.live.each([2060, 2150, 3500])("a branch never reports its child's cancellation after a kill at %i ms", (killAt) =>
  playFamily(function* (world) {
    const { bank } = world
    const errors: Array<string> = []
    const Buy = Cart.split("Buy", { a: Workflow.call(Sale, () => line("a", 2)), sibling: () => Effect.sleep(9000) })
      .policy({ a: (call) => call.timeout(2000) })
      .join(Join.allSettled, ({ results, to }) => {
        errors.push(...results.failures.map(({ error }) => error._tag))
        return done({ to })
      })
    const kill = yield* bootUntil("a kill", world, bothOf(bank, Cart.implement({ Buy })))
    yield* Effect.all([start("a"), Effect.sleep(killAt), kill])
    expect([yield* resultOf(bank), errors]).toEqual([["Done"], ["BranchTimeout"]])
  })
)

it.live(
  "a child that has lost a race is refunded at once, so that a sibling which needs its lock can stop in time",
  () =>
    playFamily(function* ({ bank }) {
      const Buy = withSibling(bank)
        .join(Join.allSettled({ within: 1000 }), done)
        .timeout(25_000)
        .catch(giveUp)
      yield* Effect.all([boot(bothOf(bank, Cart.implement({ Buy }))), start("a", 10)])
      expect((yield* resultOf(bank))[0]).toBe("Done")
    })
)
