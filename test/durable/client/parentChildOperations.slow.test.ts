/** Tests sequences of operator actions (retry, cancel, fork, `undoAgain`) on a parent run and its child runs. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schedule, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler, ServiceOf } from "sluice/types"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { passing } from "../../support/processes.ts"
import { Bank } from "../Bank.ts"
import { type DurableHost, durableHosts, serve } from "../hosts.ts"

const define = <const Name extends string>(name: Name) =>
  Workflow.define(name)
    .failure(Schema.Unknown)
    .state("Pay", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Done"])
    .exit("Done")

class Order extends define("Order").start("Pay") {}
class Agent extends define("Agent").start("Pay") {}
class Parcel extends define("Parcel").start("Pay") {}

type Ship = Handler<typeof Order, "Ship", "Done", unknown, ServiceOf<typeof Parcel> | ServiceOf<typeof Agent>>
type Operation = Effect.Effect<unknown, unknown, ServiceOf<typeof Order> | ServiceOf<typeof Parcel>>

const nothing = () => undefined
const call = Order.task("Ship", Workflow.call(Parcel, nothing, { Done: ({ to }) => to.Done() }))
const each = Order.forEach("Ship", () => ["a"], Workflow.call(Parcel, nothing))
const all = each.join(Join.all, ({ to }) => to.Done())
const indirect = Order.task("Ship", Workflow.call(Agent, nothing, { Done: ({ to }) => to.Done() }))
const calls: ReadonlyArray<readonly [what: string, once: Ship, twice: Ship]> = [
  ["a child run", call, call.retry({ times: 1 })],
  ["a `forEach` item's child run", all, all.retry({ times: 1 })],
  ["a grandchild run", indirect, indirect.retry({ times: 1 })]
]

/**
 * Starts the parent run "o", and plays `scenario` a minute later. The child workflow `Parcel` makes a payment, and
 * fails an hour later if the bank is down.
 */
const withParent = (
  host: DurableHost,
  Ship: Ship,
  scenario: (bank: Bank, logs: ReadonlyArray<string>, keys: ReadonlyArray<string>) => Generator<Operation, void, never>,
  rollback = true,
  orderOptions?: { readonly rollback: () => boolean }
) =>
  Effect.gen(function* () {
    const bank = new Bank()
    const logs: Array<string> = []
    const keys: Array<string> = []
    const parcel = Parcel.implement(
      {
        Pay: Parcel.task("Pay", (context) => {
          keys.push(context.run.idempotencyKey)
          return Effect.as(bank.pay("postage", context), context.to.Ship.after("1 hour"))
        }).compensate({ Ship: bank.refund }),
        Ship: ({ to }) => (bank.isDown ? Effect.fail("down") : Effect.succeed(to.Done()))
      },
      { rollback: () => rollback }
    )
    const agent = Agent.implement({
      Pay: ({ to }) => to.Ship(),
      Ship: Workflow.call(Parcel, nothing, { Done: ({ to }) => to.Done() })
    })
    const Pay = Order.task("Pay", (context) => Effect.as(bank.pay("goods", context), context.to.Ship())).compensate({
      Ship: bank.refund
    })
    const children = Layer.provideMerge(Durable.layer(agent), Durable.layer(parcel))
    const journal = yield* serve(
      host,
      Layer.provide(Durable.layer(Order.implement({ Pay, Ship }, orderOptions)), children)
    )
    const logger = Logger.layer([Logger.make(({ message }) => logs.push(String(message)))])
    yield* Durable.start(Order, undefined, { id: "o" }).pipe(
      Effect.andThen(Effect.sleep("1 minute")),
      Effect.andThen(Effect.gen(() => scenario(bank, logs, keys))),
      Effect.provide(Layer.provide(Layer.mergeAll(Durable.client(Order), Durable.client(Parcel), logger), journal))
    )
  }).pipe(passing)

const ended = Effect.exit(Durable.wait(Order, "o"))
const terminated = Effect.andThen(Durable.cancel(Order, "o", { compensate: false }), ended)
const retried = Effect.andThen(Durable.retry(Order, "o"), ended)
const firstParcel = Effect.map(Durable.list(Parcel), (runs) => runs.at(-1)!.id)
const isRefused = Effect.gen(function* () {
  const { message } = yield* Effect.flip(Durable.retry(Parcel, yield* firstParcel))
  assert.include(message, "run 'o' of workflow 'Order' has repeated")
})

describe.each(durableHosts)("cancelling a parent run without compensation (worker setup: %s)", (host) => {
  it.effect.each(calls)(
    "retrying the cancelled parent resumes its child without repeating a side effect (kind of child: %s)",
    ([, Ship]) =>
      withParent(host, Ship, function* (bank) {
        bank.isDown = false
        yield* terminated
        yield* retried
        bank.check("goods", "postage")
        assert.deepStrictEqual(
          (yield* Durable.list(Parcel)).map(({ status }) => status),
          ["done"]
        )
      })
  )

  // The `visit` option retries the parent from the step that calls the child.
  it.effect.each(calls)(
    "the parent and its child are both compensated if the parent is later retried and fails (kind of child: %s)",
    ([, Ship]) =>
      withParent(host, Ship, function* (bank) {
        yield* terminated
        yield* Durable.retry(Order, "o", { visit: 1 })
        yield* ended
        bank.check()
      })
  )

  it.effect("a child stays cancelled through a retry of its parent if an operator cancelled the child directly", () =>
    withParent(host, call, function* () {
      yield* Durable.pause(Order, "o")
      yield* Durable.cancel(Parcel, yield* firstParcel, { compensate: false })
      yield* terminated
      yield* retried
      assert.include((yield* Durable.get(Order, "o")).reason, "RunCancelled")
    })
  )
})

describe.each(calls)("manually retrying a child run (kind of child: %s)", (_, Ship, twice) => {
  it.effect.each<readonly [string, Operation]>([
    ["no options", Durable.retry(Order, "o")],
    ["`visit`", Durable.retry(Order, "o", { visit: 0 })],
    ["`from`", Durable.retry(Order, "o", { from: { Ship: undefined } })]
  ])("the child cannot be retried once its parent has been retried (parent's retry options: %s)", ([, retry]) =>
    withParent("one process", Ship, function* (bank) {
      yield* ended
      bank.isDown = false
      yield* retry
      yield* ended
      yield* isRefused
    })
  )

  // The child fails, and the parent's retry policy starts a new child.
  it.effect("an operator cannot retry a child run after its parent has started a new child in its place", () =>
    withParent("one process", twice, function* () {
      yield* Effect.delay(isRefused, "1 hour")
      yield* ended
      yield* isRefused
    })
  )

  it.effect("retrying the child of a failed parent warns that the child will continue without the parent", () =>
    withParent("one process", Ship, function* (bank, logs) {
      yield* ended
      bank.isDown = false
      yield* Durable.retry(Parcel, yield* firstParcel)
      assert.include(logs.join(), "continues without its parent")
      yield* retried
      bank.check("goods", "postage")
    })
  )
})

it.effect.each<readonly [string, Operation, boolean]>([
  ["`from` skips the step", Durable.retry(Order, "o", { from: { Ship: undefined } }), true],
  ["`visit` skips the step", Durable.retry(Order, "o", { visit: 1 }), true],
  ["a fork skips the step", Durable.fork(Order, "o", { from: 1 }), true],
  [
    "`visit` skips the step after an earlier retry",
    Effect.andThen(retried, Durable.retry(Order, "o", { visit: 1 })),
    true
  ],
  [
    "a fork skips the step after an earlier retry",
    Effect.andThen(retried, Durable.fork(Order, "o", { from: 1 })),
    true
  ],
  ["a fork starts where the step was repeated", Effect.andThen(retried, Durable.fork(Order, "o", { from: 2 })), false],
  ["`from` repeats the step", Durable.retry(Order, "o", { from: { Pay: undefined } }), false],
  ["a plain retry", Durable.retry(Order, "o"), false]
])(
  "retrying or forking a run warns if execution would start after a step that has been compensated (operation: %s)",
  ([, operation, warns]) =>
    withParent("one process", call, function* (_, logs) {
      yield* ended
      yield* operation
      assert.strictEqual(logs.join().includes("has undone its step in state 'Pay'"), warns)
    })
)

it.effect.each(calls)(
  "retrying a child run and then its parent does not repeat their side effects (kind of child: %s)",
  ([, Ship]) =>
    withParent("one process", Ship, function* (bank) {
      yield* ended
      bank.isDown = false
      yield* Durable.retry(Parcel, yield* firstParcel)
      yield* Durable.retry(Order, "o")
      yield* Effect.sleep("3 hours")
      assert.strictEqual((yield* Durable.get(Order, "o")).status, "done")
      bank.check("goods", "postage")
    })
)

const cancelled = Effect.andThen(Durable.cancel(Order, "o"), ended)
const orderStatus = Effect.map(Durable.get(Order, "o"), ({ status }) => status)
const caught = call.catch(({ to }) => to.Done.after("1 day"))

describe.each(durableHosts)("rolling back a run (worker setup: %s)", (host) => {
  // An operator can still force the step's compensation with `undoAgain`.
  // The fork starts after the step, and does not repeat it.
  it.effect("a run does not compensate a step whose result was reused by a successful fork of the run", () =>
    withParent(host, call, function* (bank) {
      bank.isDown = false
      yield* Durable.pause(Order, "o")
      const fork = yield* Durable.fork(Order, "o", { from: 1 })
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
      yield* Durable.pause(Order, "o")
      const fork = yield* Durable.fork(Order, "o", { from: 1 })
      yield* Durable.cancel(Order, fork)
      yield* Effect.exit(Durable.wait(Order, fork))
      bank.isDown = false
      yield* Durable.wait(Order, yield* Durable.fork(Order, fork, { from: 0 }))
      yield* cancelled
      bank.check("goods", "postage")
    })
  )

  it.effect("a run still compensates its steps if a run that was forked from it has been cancelled", () =>
    withParent(host, call, function* (bank) {
      yield* Durable.cancel(Order, yield* Durable.fork(Order, "o", { from: 1 }))
      yield* ended
      bank.check()
    })
  )

  it.effect.each([
    ["child still running", caught, "1 minute"],
    ["child finished", caught, "2 hours"],
    ["child of a `forEach` item", each.join(Join.allSettled, ({ to }) => to.Done.after("1 day")), "2 hours"],
    ["parent waiting to retry", call.retry({ schedule: Schedule.spaced("1 day") }), "2 hours"],
    ["parent has called the child again", all.retry({ schedule: Schedule.spaced("4 hours") }), "210 minutes"]
  ] as const)(
    "cancelling a parent compensates a child that an operator has retried (progress before the cancellation: %s)",
    ([, Ship, later]) =>
      withParent(host, Ship, function* (bank) {
        yield* Effect.sleep("2 hours")
        bank.isDown = false
        yield* Durable.retry(Parcel, yield* firstParcel)
        yield* Effect.delay(cancelled, later)
        bank.check()
        yield* retried
        assert.strictEqual(yield* orderStatus, "done")
        bank.check("goods", "postage")
      })
  )

  // The parent's `rollback` option is a function that returns false. The child is still cancelled.
  it.effect.each(calls)(
    "cancelling a parent does not compensate its child if the parent has turned rollback off (kind of child: %s)",
    ([, Ship]) =>
      withParent(
        host,
        Ship,
        function* (bank) {
          bank.isDown = false
          yield* Effect.andThen(cancelled, Effect.sleep("2 hours"))
          assert.strictEqual((yield* Durable.get(Parcel, yield* firstParcel)).status, "cancelled")
          bank.check("goods", "postage")
          yield* retried
          assert.strictEqual(yield* orderStatus, "done")
          bank.check("goods", "postage")
        },
        true,
        { rollback: () => false }
      )
  )
})

// The fork starts after the step, so it relies on the step's side effect.
// The fork has failed in a `final` state, so it can no longer roll back.
it.effect("cancelling a run does not compensate a step that a fork of the run still relies on", () => {
  class Sale extends Workflow.define("Sale")
    .failure(Schema.Unknown)
    .state("Pay", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Thank"])
    .state("Thank", Schema.Void, ["Done"], { final: true })
    .exit("Done")
    .start("Pay") {}
  const bank = new Bank()
  const sale = Sale.implement({
    Pay: Sale.task("Pay", (context) =>
      Effect.as(bank.pay("goods", context), context.to.Ship.after("1 day"))
    ).compensate({
      Ship: bank.refund
    }),
    Ship: ({ to }) => to.Thank(),
    Thank: ({ to }) => Effect.as(Effect.fail("down"), to.Done())
  })
  return Effect.gen(function* () {
    yield* Effect.andThen(Durable.start(Sale, undefined, { id: "s" }), Effect.sleep("1 minute"))
    yield* Effect.exit(Durable.wait(Sale, yield* Durable.fork(Sale, "s", { from: 1 })))
    yield* Effect.andThen(Durable.cancel(Sale, "s"), Effect.exit(Durable.wait(Sale, "s")))
    bank.check("goods")
  }).pipe(
    Effect.provide(Layer.provide(Durable.layer(sale), Layer.succeed(Durable.Journal, make(new MemoryDatabase())))),
    passing
  )
})

// Each schema accepts any value, so it also matches Sluice's own `CompensationFailed` error.
it.effect.each([Schema.Unknown, Schema.Any, Schema.Defect()])(
  "retrying a run's failed rollback also retries the failed compensation of a grandchild run (schema number: %#)",
  (failure) => {
    class Letter extends Workflow.define("Letter")
      .failure(failure)
      .state("Pay", Schema.Void, ["Lost"])
      .exit("Lost", Schema.Void, { rollback: true })
      .start("Pay") {}
    const bank = new Bank()
    const letter = Letter.implement({
      Pay: Letter.task("Pay", (context) => Effect.as(bank.pay("postage", context), context.to.Lost())).compensate({
        Lost: (context) => (bank.isDown ? Effect.fail("down") : bank.refund(context))
      })
    })
    const agent = Agent.implement({
      Pay: ({ to }) => to.Ship(),
      Ship: Workflow.call(Letter, nothing, { Lost: ({ to }) => to.Done() })
    })
    const order = Order.implement({ Pay: ({ to }) => to.Ship(), Ship: indirect })
    const journal = Layer.succeed(Durable.Journal, make(new MemoryDatabase()))
    return Effect.gen(function* () {
      yield* Effect.exit(Order.run(undefined, { id: "o" }))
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

const fromPay = Durable.retry(Order, "o", { from: { Pay: undefined } })

it.effect.each<readonly [string, Operation, Operation, string | undefined]>([
  ["`from` after a rollback", ended, fromPay, "'Ship'"],
  ["`from` without a rollback", terminated, fromPay, "'Pay', 'Ship'"],
  ["`visit`", terminated, Durable.retry(Order, "o", { visit: 1 }), "'Ship'"],
  ["a plain retry", ended, retried, undefined],
  ["`from` past the last step", ended, Durable.retry(Order, "o", { from: { Done: undefined } }), undefined]
])(
  "`Durable.retry` warns about exactly those states whose side effects may be repeated (kind of retry: %s)",
  ([, before, operation, states]) =>
    withParent("one process", call, function* (_, logs) {
      yield* before
      yield* operation
      assert.strictEqual(/may have work in (.*) that was not undone/.exec(logs.join())?.[1], states)
    })
)

// A fork does not repeat the steps before its starting point, so it relies on their side effects.
it.effect.each([0, 1])(
  "forking a run warns if the fork reuses a completed step that the original run may still compensate (index of the fork's first step: %i)",
  (from) =>
    withParent("one process", call, function* (_, logs) {
      yield* Durable.fork(Order, "o", { from })
      assert.strictEqual(logs.join().includes("keeps its step in state 'Pay'"), from === 1)
    })
)

// The step belongs to a child run. The operator reports the refund with `Durable.resolve`, then retries the parent.
it.effect("a retry gives a step a new idempotency key if an operator has compensated the step by hand", () =>
  withParent(
    "one process",
    call,
    function* (bank, _, [workKey]) {
      yield* ended
      yield* bank.refund({ run: { workKey: workKey!, idempotencyKey: "by hand" } })
      yield* Durable.resolve(Parcel, yield* firstParcel, "Refunded by hand")
      yield* Effect.andThen(Durable.undoAgain(Order, "o"), ended)
      bank.isDown = false
      yield* retried
      bank.check("goods", "postage")
    },
    false
  )
)

// The step finishes after the cancellation.
// The cancellation skips compensation. The run is then retried and fails, which starts the rollback.
it.effect("an uninterruptible step can still be compensated after it outlasts a cancellation", () => {
  const bank = new Bank()
  const Ship = Order.task("Ship", (context) =>
    bank.isDown ? Effect.fail("down") : Effect.as(Effect.delay(bank.pay("van", context), "1 hour"), context.to.Done())
  ).compensate({ Done: bank.refund }, { uninterruptible: true })
  bank.isDown = false
  return withParent("one process", Ship, function* () {
    yield* terminated
    bank.check("van")
    bank.isDown = true
    yield* retried
    bank.check()
  })
})

// The parent is cancelled during a deploy that changes the child's schema. The deploy is reverted before the retry.
it.effect(
  "retrying a cancelled parent resumes a child that was blocked by a schema change, once the change is reverted",
  () => {
    const memory = new MemoryDatabase()
    const inProcess = (stamp: string | number, effect: Effect.Effect<unknown, unknown, ServiceOf<typeof Order>>) => {
      class Letter extends Workflow.define("Letter")
        .state("Pay", Schema.Void, ["Ship"])
        .state("Ship", Schema.Literal(stamp), ["Done"])
        .exit("Done")
        .start("Pay") {}
      const letter = Letter.implement({ Pay: ({ to }) => to.Ship.after("1 hour", stamp), Ship: ({ to }) => to.Done() })
      const order = Order.implement({
        Pay: ({ to }) => to.Ship(),
        Ship: Workflow.call(Letter, nothing, { Done: ({ to }) => to.Done() })
      })
      const workers = Layer.provide(Durable.layer(order), Durable.layer(letter))
      return Effect.provide(
        Effect.andThen(effect, Effect.delay(Durable.get(Order, "o"), "2 minutes")),
        Layer.provide(workers, Layer.succeed(Durable.Journal, make(memory)))
      )
    }
    return Effect.gen(function* () {
      yield* inProcess(1, Durable.start(Order, undefined, { id: "o" }))
      yield* inProcess("one", Effect.delay(terminated, "2 hours"))
      assert.strictEqual((yield* inProcess(1, retried)).status, "done")
    }).pipe(passing)
  }
)

it.effect("cancelling a run compensates a grandchild that an operator had retried directly", () => {
  const bank = new Bank()
  const parcel = Parcel.implement({
    Pay: Parcel.task("Pay", (context) => Effect.as(bank.pay("postage", context), context.to.Ship())).compensate({
      Ship: bank.refund
    }),
    Ship: ({ to }) => (bank.isDown ? Effect.fail("down") : Effect.succeed(to.Done()))
  })
  const agent = Agent.implement({
    Pay: ({ to }) => to.Ship(),
    Ship: Agent.task("Ship", Workflow.call(Parcel, nothing, { Done: ({ to }) => to.Done() })).catch(({ to }) =>
      to.Done.after("2 minutes")
    )
  })
  const order = Order.implement({
    Pay: ({ to }) => to.Ship(),
    Ship: Workflow.call(Agent, nothing, { Done: ({ to }) => to.Done.after("1 day") })
  })
  const children = Layer.provideMerge(Durable.layer(agent), Durable.layer(parcel))
  return Effect.gen(function* () {
    yield* Effect.andThen(Durable.start(Order, undefined, { id: "o" }), Effect.sleep("1 minute"))
    bank.isDown = false
    yield* Effect.andThen(Durable.retry(Parcel, yield* firstParcel), Effect.sleep("5 minutes"))
    bank.check("postage")
    yield* cancelled
    bank.check()
  }).pipe(
    Effect.provide(Layer.provideMerge(Durable.layer(order), children)),
    Effect.provideService(Durable.Journal, make(new MemoryDatabase())),
    passing
  )
})
