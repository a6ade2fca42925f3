/** Tests signals that an in-memory run accepted but never handled. */
import { expect, it } from "@effect/vitest"
import { Effect, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Workflow } from "sluice"

class Order extends Workflow.define("Order")
  .signal("Paid", Schema.Int)
  .signal("Skip", Schema.Void, { early: "drop" })
  .signal("Ask", Schema.Void, { reply: Schema.Int, early: "keep" })
  .state("Reserve", Schema.Void, ["Await"])
  .state("Await", Schema.Void, ["Shipped", "Expired"])
  .exit("Shipped")
  .exit("Expired", Schema.Void, { rollback: true })
  .failure(CompensationFailed)
  .start("Reserve") {}

const handlers = {
  Reserve: Order.task("Reserve", ({ to }) => Effect.delay(Effect.succeed(to.Await()), "1 minute")).undo(
    ({ result }) => result && Effect.sleep("1 hour"),
    { grace: 0 }
  ),
  Await: Order.wait("Await", {
    Paid: ({ signal, to }) => (signal < 0 ? Effect.die("negative") : Effect.succeed(to.Shipped()))
  }).after("1 day", ({ to }) => to.Expired())
}

const order = Order.implement(handlers)

const warningsOf = <A, E, R>(effect: Effect.Effect<A, E, R>) => {
  const warnings: Array<string> = []
  const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
  return Effect.as(Effect.provide(effect, Logger.layer([logger])), warnings)
}

it.effect.each([
  { name: "none, if the only signal was handled", after: "1 hour", sent: [1], left: undefined },
  { name: "a signal that no later state handles", after: 0, sent: [1, 2], left: [2] },
  { name: "signals that arrive during the rollback", after: "24.5 hours", sent: [1, 2], left: [1, 2] },
  { name: "a signal whose handler died", after: "1 hour", sent: [-1], left: [-1] }
] as const)(
  "a finished run lists its unhandled signals in `leftOver` and warns about them (unhandled signals: $name)",
  ({ after, left, sent }) =>
    Effect.gen(function* () {
      const playing = Effect.gen(function* () {
        const run = yield* order.fork(undefined, { id: "o" })
        yield* TestClock.adjust(after)
        yield* Effect.forkChild(Effect.ignore(run.signal("Ask")), { startImmediately: true })
        yield* run.signal("Skip")
        for (const amount of sent) yield* run.signal("Paid", amount)
        expect((yield* run.snapshot).leftOver).toBeUndefined()
        yield* TestClock.adjust("2 days")
        expect((yield* run.snapshot).leftOver?.map(({ payload }) => payload)).toEqual(left)
      })
      const warning = /^Run 'o' of workflow 'Order' has ended with \d signals? left over: 'Paid'\./
      expect(yield* warningsOf(playing)).toEqual(left === undefined ? [] : [expect.stringMatching(warning)])
    })
)

it.effect("a child run that ends with an unhandled signal logs a warning", () =>
  Effect.gen(function* () {
    class Cart extends Workflow.define("Cart")
      .state("Buy", Schema.Void, ["Over"])
      .exit("Over")
      .failure(CompensationFailed)
      .start("Buy") {}
    const cart = Cart.implement({
      Buy: Cart.task(
        "Buy",
        Workflow.call(Order, () => undefined, { Shipped: ({ to }) => to.Over(), Expired: ({ to }) => to.Over() })
      )
    })
    const playing = Effect.gen(function* () {
      yield* cart.fork(undefined, { id: "c" })
      for (const amount of [1, 2]) yield* Order.signal("c/Buy", "Paid", amount)
      yield* TestClock.adjust("1 hour")
    }).pipe(Effect.provide(Workflow.layer(Order.implement(handlers))))
    expect(yield* warningsOf(playing)).toEqual([expect.stringMatching(/^Run 'c\/Buy' .* 1 signal left over/)])
  })
)

it.effect("a request whose handler died is not left over, because its sender is told", () =>
  Effect.gen(function* () {
    const Await = Order.wait("Await", { Paid: ({ to }) => to.Shipped(), Ask: () => Effect.die("unknown") })
    const run = yield* Order.implement({
      Reserve: ({ to }) => to.Await(),
      Await: Await.after("1 day", ({ to }) => to.Expired())
    }).fork()
    expect(yield* Effect.flip(run.signal("Ask"))).toMatchObject({ _tag: "NotWaiting" })
    yield* run.await
    const { leftOver, status } = yield* run.snapshot
    expect([status, leftOver]).toEqual(["failed", undefined])
  })
)
