/** Outcomes of children that the engine cannot prevent get one warning, which names the run. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, Down } from "../../../support/business.ts"
import {
  allSales,
  bothOf,
  Cart,
  cartsWithDeadlines,
  done,
  eachSale,
  giveUp,
  impatientCarts,
  line,
  playFamily,
  resultOf,
  Sale,
  saleOf,
  saleWorkflowOf,
  untilSecond
} from "./family.ts"

const start = (...sale: Parameters<typeof line>) => Durable.start(Cart, [line(...sale)], { id: "c" })

const stranded = (id: string) => expect.stringContaining(`Run '${id}' of workflow 'Sale' has passed a \`final\` state`)

it.live.each(Object.entries(cartsWithDeadlines))(
  "a parent warns if %s cancels a child past its final state",
  ([, cart]) =>
    playFamily(function* ({ bank, warnings }) {
      yield* Effect.all([boot(bothOf(bank, cart)), start("a", 10, "Commit")])
      expect(yield* resultOf(bank)).toEqual(["GaveUp", "a"])
      expect(warnings).toEqual((yield* Durable.list(Sale)).map(({ id }) => stranded(id)))
    })
)

class Mall extends Workflow.durable("Mall", { timeout: "2 days" })
  .state("Shop", Schema.Void, ["Left"])
  .exit("Left")
  .start("Shop") {}

it.live("a run's own timeout warns of a grandchild past its final state", () =>
  playFamily(function* ({ bank, warnings }) {
    const Shop = Mall.split("Shop", { cart: Workflow.call(Cart, () => [line("a", 10, "Commit")]) }).join(
      Join.all,
      ({ to }) => to.Left()
    )
    const malls = Layer.provide(
      Durable.layer(Mall.implement({ Shop })),
      bothOf(bank, Cart.implement({ Buy: allSales }))
    )
    yield* Effect.provide(Effect.flip(Mall.run(undefined, { timeout: 20_000 })), malls)
    expect(warnings).toEqual([stranded(yield* saleOf("a"))])
  })
)

it.live.each([
  ["a signal", Durable.signal(Cart, "c", { signal: "Cancel" })],
  ["an operator", Durable.cancel(Cart, "c")]
] as const)("a parent does not warn if %s cancels a child past its final state", ([, cancel]) =>
  playFamily(function* ({ bank, warnings }) {
    yield* Effect.all([
      boot(bothOf(bank, impatientCarts["a call's signal"])),
      start("a", 0, "Commit"),
      untilSecond(5),
      cancel
    ])
    expect([(yield* resultOf(bank)).slice(1), warnings]).toEqual([["a"], []])
  })
)

it.live.each([5000, 20_000])(
  "a failed join warns only if a child has ended while a sibling took %i ms to stop",
  (millis) =>
    playFamily(function* ({ bank, warnings }) {
      const Buy = Cart.split("Buy", {
        a: Workflow.call(Sale, ({ payload }) => payload[0]!),
        failing: () => Effect.delay(Effect.fail(new Down()), 3000),
        slow: () => Effect.uninterruptible(Effect.sleep(millis))
      })
        .join(Join.all, done)
        .catch(giveUp)
      yield* Effect.all([boot(bothOf(bank, Cart.implement({ Buy }))), start("a", 10)])
      expect([yield* resultOf(bank), warnings]).toEqual(
        millis < 10_000
          ? [["GaveUp"], []]
          : [["GaveUp", "parcel a"], [expect.stringMatching(/^Run 'c' .* 17s late, and undoes its child/)]]
      )
    })
)

const race = eachSale().join(Join.any, done)
const awaiting = Cart.task("Buy", ({ payload, run, to }) =>
  Effect.as(Sale.run(payload[0]!, { id: run.idempotencyKey }), done({ to }))
)

// A parent that only waits for its children is released before any limit expires.
it.live.each([
  [
    "a branch's timeout",
    0,
    Cart.implement({
      Buy: eachSale()
        .policy((sale) => sale.timeout(20_000))
        .join(Join.any, done)
    })
  ],
  ["a join's timeout", 0, Cart.implement({ Buy: race.timeout(20_000).catch(giveUp) })],
  ["a timer", 0, Cart.implement({ Buy: race.after(20_000, giveUp) })],
  [
    "within",
    0,
    Cart.implement({ Buy: eachSale().join(Join.allSettled({ within: 20_000, until: () => false }), done) })
  ],
  ["the timeout of a step that awaits a run", 1, Cart.implement({ Buy: awaiting.timeout(20_000) })],
  ["a limit that allows for the shutdown", 0, Cart.implement({ Buy: race.timeout("2 minutes") })],
  ["a reminder", 0, Cart.implement({ Buy: race.after(20_000, ({ stay }) => stay()) })],
  [
    "the timeout of a step without children",
    0,
    Cart.implement({ Buy: Cart.task("Buy", ({ to }) => Effect.as(Effect.sleep(25_000), done({ to }))).timeout(20_000) })
  ]
] as const)("a group's shutdown warns only if a limit expires around a child: %s", ([, count, cart]) =>
  playFamily(function* ({ bank, warnings }) {
    const workflow: Parameters<typeof bothOf>[1] = cart
    const workers = Durable.group().add(workflow).add(saleWorkflowOf(bank)).layer()
    const stop = yield* boot(workers)
    yield* Durable.start(Cart, [line("a", 5), line("b", 50)], { id: "c" })
    yield* Effect.all([untilSecond(2), stop, boot(workers), untilSecond(100)])
    expect(warnings).toEqual(Array(count).fill(expect.stringMatching(/^Run 'c' .* allow for `shutdownTimeout`/)))
  })
)

it.live.each([
  ["warns of the run's own timeout", 20_000, 1],
  ["does not warn of a branch's timeout that had expired before", 200_000, 0]
] as const)("a group's shutdown %s", ([, timeout, count]) =>
  playFamily(function* ({ bank, warnings }) {
    const Buy = Cart.split("Buy", {
      early: Workflow.call(Sale, () => line("a", 50)),
      packing: () => Effect.sleep(25_000)
    })
      .policy({ early: (sale) => sale.timeout(5000) })
      .join(Join.allSettled, done)
    const workers = Durable.group().add(Cart.implement({ Buy })).add(saleWorkflowOf(bank)).layer()
    const stop = yield* boot(workers)
    yield* Durable.start(Cart, [], { id: "c", timeout })
    yield* Effect.all([untilSecond(10), stop, boot(workers), untilSecond(100)])
    expect(warnings).toEqual(Array(count).fill(expect.stringContaining("allow for `shutdownTimeout`")))
  })
)
