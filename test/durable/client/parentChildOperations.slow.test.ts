/** Tests sequences of operator actions (retry, cancel, fork, `undoAgain`) on a parent run and its child runs. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler, ServiceOf } from "sluice/types"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { forkParkedRun } from "../../support/forks.ts"
import { passing } from "../../support/processes.ts"
import { Bank } from "../Bank.ts"
import { type DurableHost, durableHosts, serve } from "../hosts.ts"

const define = <const Name extends string>(name: Name) =>
  Workflow.durable(name, { timeout: Infinity })
    .failure(Schema.Unknown)
    .state("Pay", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Done"])
    .exit("Done")

class Order extends define("Order").start("Pay") {}
class Agent extends define("Agent").start("Pay") {}
class Parcel extends define("Parcel").start("Pay") {}

type Ship = Handler<typeof Order, "Ship", "Done", unknown, ServiceOf<typeof Parcel> | ServiceOf<typeof Agent>>
type Operation = Effect.Effect<unknown, unknown, ServiceOf<typeof Order> | ServiceOf<typeof Parcel> | Durable.Journal>

const nothing = () => undefined
const call = Order.task("Ship", Workflow.call(Parcel, nothing, { Done: ({ to }) => to.Done() }))
const each = Order.forEach("Ship", () => ["a"], Workflow.call(Parcel, nothing))
const all = each.join(Join.all, ({ to }) => to.Done())
const indirect = Order.task("Ship", Workflow.call(Agent, nothing, { Done: ({ to }) => to.Done() }))
const calls: ReadonlyArray<readonly [what: string, Ship]> = [
  ["a child run", call],
  ["a `forEach` item's child run", all],
  ["a grandchild run", indirect]
]

/**
 * Starts the parent run "o", and plays `scenario` a minute later. The child workflow `Parcel` makes a payment, and
 * is blocked an hour later if the bank is down.
 */
const withParent = (host: DurableHost, Ship: Ship, scenario: (bank: Bank) => Generator<Operation, void, never>) =>
  Effect.gen(function* () {
    const bank = new Bank()

    const parcel = Parcel.implement({
      Pay: Parcel.task("Pay", (context) =>
        Effect.as(bank.pay("postage", context), context.to.Ship.after("1 hour"))
      ).undo(bank.refund),
      Ship: ({ to }) => (bank.isDown ? Effect.fail("down") : Effect.succeed(to.Done()))
    })
    const agent = Agent.implement({
      Pay: ({ to }) => to.Ship(),
      Ship: Workflow.call(Parcel, nothing, { Done: ({ to }) => to.Done() })
    })
    const Pay = Order.task("Pay", (context) => Effect.as(bank.pay("goods", context), context.to.Ship())).undo(
      bank.refund
    )
    const children = Layer.provideMerge(Durable.layer(agent), Durable.layer(parcel))
    const journal = yield* serve(host, Layer.provide(Durable.layer(Order.implement({ Pay, Ship })), children))
    yield* Durable.start(Order, undefined, { id: "o" }).pipe(
      Effect.andThen(Effect.sleep("1 minute")),
      Effect.andThen(Effect.gen(() => scenario(bank))),
      Effect.provide(Layer.provideMerge(Layer.mergeAll(Durable.client(Order), Durable.client(Parcel)), journal))
    )
  }).pipe(passing)

const ended = Effect.exit(Durable.wait(Order, "o"))
const cancelled = Effect.andThen(Durable.cancel(Order, "o"), ended)
const firstParcel = Effect.map(Durable.list(Parcel), (runs) => runs.at(-1)!.id)

it.effect.each(calls)(
  "retrying a blocked child run repeats no side effect, and lets its parent finish (kind of child: %s)",
  ([, Ship]) =>
    withParent("one process", Ship, function* (bank) {
      yield* Effect.sleep("2 hours")
      bank.isDown = false
      yield* Durable.retry(Parcel, yield* firstParcel)
      assert.strictEqual((yield* Durable.wait(Order, "o"))._tag, "Done")
      bank.check("goods", "postage")
    })
)

// Releases up to 0.12.0 could fork a run that had not ended.
describe.each(durableHosts)("rolling back a run (worker setup: %s)", (host) => {
  // An operator can still force the step's compensation with `undoAgain`.
  // The fork starts after the step, and does not repeat it.
  it.effect("a run does not compensate a step whose result was reused by a successful fork of the run", () =>
    withParent(host, call, function* (bank) {
      bank.isDown = false
      yield* Effect.andThen(Durable.pause(Order, "o"), Effect.sleep("1 second"))
      const fork = yield* forkParkedRun(Order, "o", { from: 1 })
      yield* Durable.wait(Order, fork)
      yield* cancelled
      bank.check("goods", "postage")
      assert.include((yield* Durable.get(Order, "o")).reason, `The fork '${fork}' needs`)
      yield* Effect.andThen(Durable.undoAgain(Order, "o"), ended)
      bank.check("postage")
    })
  )

  // The run's own fork is cancelled, but is then forked again. That second fork succeeds.
  it.effect("a run does not compensate a step whose result was reused by a fork of its fork", () =>
    withParent(host, call, function* (bank) {
      yield* Effect.andThen(Durable.pause(Order, "o"), Effect.sleep("1 second"))
      const fork = yield* forkParkedRun(Order, "o", { from: 1 })
      yield* Durable.cancel(Order, fork)
      yield* Effect.exit(Durable.wait(Order, fork))
      bank.isDown = false
      yield* Durable.wait(Order, yield* Durable.fork(Order, fork, { from: 0, repeat: true }))
      yield* cancelled
      bank.check("goods", "postage")
    })
  )

  it.effect("a run still compensates its steps if a run that was forked from it has been cancelled", () =>
    withParent(host, call, function* (bank) {
      yield* Durable.cancel(Order, yield* forkParkedRun(Order, "o", { from: 1 }))
      yield* Effect.delay(cancelled, "1 hour")
      bank.check()
    })
  )

  it.effect.each([
    ["a child run", Order.task("Ship", Workflow.call(Parcel, nothing, { Done: ({ to }) => to.Done.after("1 day") }))],
    ["a `forEach` item's child run", each.join(Join.allSettled, ({ to }) => to.Done.after("1 day"))],
    [
      "a grandchild run",
      Order.task("Ship", Workflow.call(Agent, nothing, { Done: ({ to }) => to.Done.after("1 day") }))
    ]
  ] as const)("cancelling a parent compensates a child that an operator has retried (kind of child: %s)", ([, Ship]) =>
    withParent(host, Ship, function* (bank) {
      yield* Effect.sleep("2 hours")
      bank.isDown = false
      yield* Effect.andThen(Durable.retry(Parcel, yield* firstParcel), Effect.sleep("2 hours"))
      bank.check("goods", "postage")
      yield* cancelled
      bank.check()
    })
  )
})

// The fork starts after the step, so it relies on the step's side effect.
// The fork is blocked in a `final` state, so it can no longer roll back.
it.effect("cancelling a run does not compensate a step that a fork of the run still relies on", () => {
  class Sale extends Workflow.durable("Sale", { timeout: Infinity })
    .failure(Schema.Unknown)
    .state("Pay", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Thank"])
    .state("Thank", Schema.Void, ["Done"], { final: true })
    .exit("Done")
    .start("Pay") {}
  const bank = new Bank()
  const sale = Sale.implement({
    Pay: Sale.task("Pay", (context) => Effect.as(bank.pay("goods", context), context.to.Ship.after("1 day"))).undo(
      bank.refund
    ),
    Ship: ({ to }) => to.Thank(),
    Thank: ({ to }) => Effect.as(Effect.fail("down"), to.Done())
  })
  return Effect.gen(function* () {
    yield* Effect.andThen(Durable.start(Sale, undefined, { id: "s" }), Effect.sleep("1 minute"))
    yield* Effect.andThen(forkParkedRun(Sale, "s", { from: 1 }), Effect.sleep("1 minute"))
    yield* Effect.andThen(Durable.cancel(Sale, "s"), Effect.exit(Durable.wait(Sale, "s")))
    bank.check("goods")
  }).pipe(
    Effect.provide(Layer.provideMerge(Durable.layer(sale), Layer.succeed(Durable.Journal, make(new MemoryDatabase())))),
    passing
  )
})

// Each schema accepts any value, so it also matches Sluice's own `CompensationFailed` error.
it.effect.each([Schema.Unknown, Schema.Any, Schema.Defect()])(
  "retrying a run's failed rollback also retries the failed compensation of a grandchild run (schema number: %#)",
  (failure) => {
    class Letter extends Workflow.durable("Letter", { timeout: Infinity })
      .failure(failure)
      .state("Pay", Schema.Void, ["Lost"])
      .exit("Lost", Schema.Void, { rollback: true })
      .start("Pay") {}
    const bank = new Bank()
    const letter = Letter.implement({
      Pay: Letter.task("Pay", (context) => Effect.as(bank.pay("postage", context), context.to.Lost())).undo(
        (context) => (bank.isDown ? Effect.fail("down") : bank.refund(context)),
        { retry: { times: 0 } }
      )
    })
    const agent = Agent.implement({
      Pay: ({ to }) => to.Ship(),
      Ship: Workflow.call(Letter, nothing, { Lost: ({ to }) => to.Done() })
    })
    const order = Order.implement({ Pay: ({ to }) => to.Ship(), Ship: indirect })
    const journal = Layer.succeed(Durable.Journal, make(new MemoryDatabase()))
    return Effect.gen(function* () {
      yield* Effect.andThen(Durable.start(Order, undefined, { id: "o" }), Effect.sleep("1 minute"))
      yield* cancelled
      bank.check("postage")
      bank.isDown = false
      yield* Effect.andThen(Durable.undoAgain(Order, "o"), ended)
      bank.check()
      assert.isEmpty(yield* Durable.toUndo(Order, "o"))
    }).pipe(
      Effect.provide(
        Durable.layer(order).pipe(
          Layer.provide(Durable.layer(agent)),
          Layer.provide(Durable.layer(letter)),
          Layer.provide(journal)
        )
      ),
      passing
    )
  }
)
