/** Correct programs that a wider rule for races, pauses, stores or signal ids would break. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot } from "../../../support/business.ts"
import {
  bothOf,
  Cart,
  done,
  eachSale,
  giveUp,
  line,
  playFamily,
  resultOf,
  Sale,
  serveExcept,
  untilSecond
} from "../stopping/family.ts"

const start = (a: number, b: number) => Durable.start(Cart, [line("a", a), line("b", b)], { id: "c" })

/** These pauses stay pending, so the run reaches its exit without a `resume`. */
const pauseAt = (second: number) => Effect.andThen(untilSecond(second), Durable.pause(Cart, "c"))

it.live.each([
  ["no child wins in time", 30, Effect.void],
  ["the join function is too slow", 1, Effect.sleep(10_500)]
] as const)("a race times out and keeps no payment if %s", ([, seconds, joining]) =>
  playFamily(function* ({ bank }) {
    const Buy = eachSale()
      .join(Join.any, (context) => Effect.as(joining, done(context)))
      .timeout(10_000)
      .catch(giveUp)
    yield* Effect.all([start(seconds, 30), boot(bothOf(bank, Cart.implement({ Buy }))), untilSecond(13)])
    expect((yield* Durable.get(Cart, "c")).state).toBe("GaveUp")
    expect((yield* resultOf(bank)).filter((kept) => kept !== "parcel a")).toEqual(["GaveUp"])
  })
)

it.live("a pause does not repeat a finished function without `.journal` beside a child", () =>
  playFamily(function* ({ bank }) {
    const Buy = Cart.split("Buy", {
      a: Workflow.call(Sale, () => line("a", 60)),
      note: ({ run }) => bank.pay("note", run)
    }).join(Join.all, done)
    yield* Effect.all([start(0, 0), boot(bothOf(bank, Cart.implement({ Buy }))), pauseAt(9)])
    expect([(yield* resultOf(bank))[0], bank.timesOf("note").length]).toEqual(["Done", 1])
  })
)

it.live("a race that is paused after a crash still stops its loser", () =>
  playFamily(function* (world) {
    const cart = Cart.implement({ Buy: eachSale().join(Join.any, done) })
    yield* Effect.all([start(30, 90), serveExcept(world, cart, "a crash", [9, 9]), pauseAt(12)])
    expect(yield* resultOf(world.bank)).toEqual(["Done", "a", "parcel a"])
  })
)

class Counter extends Workflow.durable("Counter", { timeout: "1 day" })
  .store({ count: Schema.Finite }, { count: 0 })
  .signal("Tip")
  .state("Count", Schema.Void, ["Counted"])
  .exit("Counted")
  .start("Count") {}

const count = (counter: Workflow.Workflow<typeof Counter, unknown, never>, signalIds: ReadonlyArray<string> = []) =>
  Effect.gen(function* () {
    yield* Durable.start(Counter, undefined, { id: "n" })
    for (const id of signalIds) yield* Effect.delay(Durable.signal(Counter, "n", { signal: "Tip", id }), 1000)
    return (yield* Effect.delay(Durable.get(Counter, "n"), "10 minutes")).store
  }).pipe(Effect.provide(Durable.layer(counter)))

it.live("the store can record how many attempts have failed", () =>
  playFamily(function* () {
    const Count = Counter.task("Count", ({ attempt, store }) =>
      Effect.andThen(
        store.update("count", (n) => n + attempt),
        Effect.fail("down")
      )
    )
      .retry({ times: 3, delay: 6000 })
      .catch(({ to }) => to.Counted())
    expect(yield* count(Counter.implement({ Count }))).toEqual({ count: 4 })
  })
)

it.live("a signal whose id begins with its name is handled once", () =>
  playFamily(function* () {
    const Count = Counter.wait("Count", {
      Tip: ({ stay, store }) =>
        Effect.as(
          store.update("count", (n) => n + 1),
          stay()
        )
    }).after(20_000, ({ to }) => to.Counted())
    expect(yield* count(Counter.implement({ Count }), ["Tip/a", "Tip/a"])).toEqual({ count: 1 })
  })
)
