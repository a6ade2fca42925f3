/** A child whose branch has timed out is cancelled if its join can go on without it, and otherwise goes on. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { BranchContext } from "sluice/types"
import { boot } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"
import {
  bothOf,
  Cart,
  type CartWorkflow,
  cartsOf,
  done,
  eachSale,
  line,
  playFamily,
  resultOf,
  Sale,
  salesOf,
  untilSecond
} from "./family.ts"

type World = Parameters<Parameters<typeof playFamily>[0]>[0]

const sale = (index: number) => Workflow.call(Sale, ({ payload }: BranchContext<typeof Cart, "Buy">) => payload[index]!)

/** The second child keeps the join open. */
const two = Cart.split("Buy", { a: sale(0), b: sale(1) })
const impatient = Cart.implement({ Buy: two.policy({ a: (call) => call.timeout(10_000) }).join(Join.allSettled, done) })
const start = (a = line("a", 20)) => Durable.start(Cart, [a, line("b", 100)], { id: "c" })

/** Gives the children a worker that knows their parent only from the journal. */
const bootApart = ({ bank }: World) =>
  Effect.gen(function* () {
    // Workers that use another journal object share nothing in memory. Nothing notifies them either, so both poll.
    const journal = yield* Durable.Journal
    const { own } = journal
    const ownAndPoll: typeof own = (changed) =>
      Effect.tap(
        own(changed),
        Effect.forkScoped(
          Effect.forever(
            Effect.delay(
              Effect.sync(() => changed()),
              250
            )
          )
        )
      )
    Object.assign(journal, { own: ownAndPoll })
    yield* boot(Layer.provide(salesOf(bank), Layer.succeed(Durable.Journal, { ...journal })))
  })

const parents = {
  "in the same process": ({ bank }: World, cart: CartWorkflow) => boot(bothOf(bank, cart)),
  "in another process": (world: World, cart: CartWorkflow) => Effect.all([bootApart(world), boot(cartsOf(cart))]),
  "without a worker": ({ bank }: World, cart: CartWorkflow) =>
    Effect.all([
      boot(salesOf(bank)),
      Effect.flatMap(boot(cartsOf(cart)), Effect.delay(2000)),
      untilSecond(90),
      boot(cartsOf(cart))
    ]),
  "in a process that has died": ({ bank, memory }: World, cart: CartWorkflow) =>
    Effect.gen(function* () {
      const processes = [bothOf(bank, cart), salesOf(bank), bothOf(bank, cart)]
      const kill = yield* keepUp(
        memory,
        Layer.suspend((): ReturnType<typeof salesOf> => processes.shift()!)
      )
      for (const second of [8, 90]) yield* Effect.map(untilSecond(second), kill)
    })
}

const [present, absent] = [Object.entries(parents).slice(0, 2), Object.entries(parents).slice(2)]

it.live.each(present)("the child does not ship if its parent is %s", ([, serve]) =>
  playFamily(function* (world) {
    yield* start()
    yield* serve(world, impatient)
    expect([yield* resultOf(world.bank), world.warnings]).toEqual([["Done", "b", "parcel b"], []])
  })
)

it.live.each(absent)("a child that ships despite its limit counts, if its parent is %s", ([, serve]) =>
  playFamily(function* (world) {
    yield* start()
    yield* serve(world, impatient)
    expect(yield* resultOf(world.bank)).toEqual(["Done", "a", "b", "parcel a", "parcel b"])
  })
)

it.live.each(present)(
  "the child of a timed-out branch stops beside a working sibling, with the parent %s",
  ([, serve]) =>
    playFamily(function* (world) {
      const Buy = Cart.split("Buy", { a: sale(0), b: () => Effect.sleep(100_000) })
        .policy({ a: (call) => call.timeout(2000) })
        .join(Join.allSettled, done)
      yield* start(line("a", 3))
      yield* serve(world, Cart.implement({ Buy }))
      expect([yield* resultOf(world.bank), world.bank.statement]).toEqual([["Done"], ["+a", "-a"]])
    })
)

it.live.each(present)("an uninterruptible call outlives its timeout, with the parent %s", ([, serve]) =>
  playFamily(function* (world) {
    const Buy = two
      .policy({ a: (call) => call.guard((work) => Effect.uninterruptible(work)).timeout(10_000) })
      .join(Join.allSettled, done)
    yield* start()
    yield* serve(world, Cart.implement({ Buy }))
    expect(yield* resultOf(world.bank)).toContain("parcel a")
  })
)

it.live("a child goes on after a deploy has removed its branch's timeout", () =>
  playFamily(function* (world) {
    yield* Effect.all([start(), bootApart(world), Effect.flatMap(boot(cartsOf(impatient)), Effect.delay(2000))])
    yield* boot(cartsOf(Cart.implement({ Buy: two.join(Join.allSettled, done) })))
    expect(yield* resultOf(world.bank)).toEqual(["Done", "a", "b", "parcel a", "parcel b"])
  })
)

it.live.each([Join.all, Join.atLeast(2)])(
  "if the timeouts block the parent, its retry picks the same children up ($_tag)",
  (rule) =>
    playFamily(function* ({ bank }) {
      const Buy = eachSale()
        .policy((call) => call.timeout(5000))
        .join(rule, done)
      yield* Effect.all([
        start(),
        boot(bothOf(bank, Cart.implement({ Buy }))),
        untilSecond(200),
        Durable.retry(Cart, "c")
      ])
      expect([(yield* resultOf(bank))[0], ...bank.statement]).toEqual(["Done", "+a", "+b", "+parcel a", "+parcel b"])
    })
)

const timed = two.policy({ a: (call) => call.timeout(10_000) })

it.live.each(present)("a child that nobody can need is undone at its timeout, with the parent %s", ([, serve]) =>
  playFamily(function* (world) {
    yield* Effect.all([start(), serve(world, impatient), untilSecond(12)])
    expect([world.bank.statement, world.warnings]).toEqual([["+a", "+b", "-a"], []])
  })
)

it.live.each(present)("a child that a race can do without is undone at its timeout, with the parent %s", ([, serve]) =>
  playFamily(function* (world) {
    yield* Effect.all([start(), serve(world, Cart.implement({ Buy: timed.join(Join.any, done) })), untilSecond(12)])
    expect([world.bank.statement, world.warnings]).toEqual([["+a", "+b", "-a"], []])
  })
)

it.live("if the join's timeout blocks the parent, its retry does not revive a child that was given up", () =>
  playFamily(function* ({ bank }) {
    const Buy = timed.join(Join.allSettled, done).timeout(50_000)
    yield* Effect.all([start(), boot(bothOf(bank, Cart.implement({ Buy }))), untilSecond(200)])
    yield* Durable.retry(Cart, "c")
    expect([(yield* resultOf(bank))[0], ...bank.statement]).toEqual(["Done", "+a", "+b", "-a", "+parcel b"])
  })
)
