/** An operator steers a parent and its children, one after the other. */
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
  ["a child", call, call.retry({ times: 1 })],
  ["an item", all, all.retry({ times: 1 })],
  ["a grandchild", indirect, indirect.retry({ times: 1 })]
]

/** Starts the order "o", and begins a scenario after a minute. A parcel pays, and after an hour fails if the bank is down. */
const play = (
  host: DurableHost,
  Ship: Ship,
  scenario: (bank: Bank, logs: ReadonlyArray<string>, keys: ReadonlyArray<string>) => Generator<Operation, void, never>,
  rollback = true,
  ofOrder?: { readonly rollback: () => boolean }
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
    const journal = yield* serve(host, Layer.provide(Durable.layer(Order.implement({ Pay, Ship }, ofOrder)), children))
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

describe.each(durableHosts)("an order that was cancelled without compensation, in %s", (host) => {
  it.effect.each(calls)("continues %s after a retry", ([, Ship]) =>
    play(host, Ship, function* (bank) {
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

  it.effect.each(calls)("undoes %s in a later rollback", ([, Ship]) =>
    play(host, Ship, function* (bank) {
      yield* terminated
      yield* Durable.retry(Order, "o", { visit: 1 })
      yield* ended
      bank.check()
    })
  )

  it.effect("does not continue a child that the operator has cancelled", () =>
    play(host, call, function* () {
      yield* Durable.pause(Order, "o")
      yield* Durable.cancel(Parcel, yield* firstParcel, { compensate: false })
      yield* terminated
      yield* retried
      assert.include((yield* Durable.get(Order, "o")).reason, "RunCancelled")
    })
  )
})

describe.each(calls)("the retry of %s", (_, Ship, twice) => {
  it.effect.each<readonly [string, Operation]>([
    ["no option", Durable.retry(Order, "o")],
    ["`visit`", Durable.retry(Order, "o", { visit: 0 })],
    ["`from`", Durable.retry(Order, "o", { from: { Ship: undefined } })]
  ])("is refused after that of the order with %s", ([, retry]) =>
    play("one process", Ship, function* (bank) {
      yield* ended
      bank.isDown = false
      yield* retry
      yield* ended
      yield* isRefused
    })
  )

  it.effect("is refused during and after a further attempt", () =>
    play("one process", twice, function* () {
      yield* Effect.delay(isRefused, "1 hour")
      yield* ended
      yield* isRefused
    })
  )

  it.effect("warns before that of the order, which then pays once", () =>
    play("one process", Ship, function* (bank, logs) {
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
  ["`from` after it", Durable.retry(Order, "o", { from: { Ship: undefined } }), true],
  ["`visit` after it", Durable.retry(Order, "o", { visit: 1 }), true],
  ["a fork after it", Durable.fork(Order, "o", { from: 1 }), true],
  ["`visit` after it, and after a retry", Effect.andThen(retried, Durable.retry(Order, "o", { visit: 1 })), true],
  ["a fork after it, and after a retry", Effect.andThen(retried, Durable.fork(Order, "o", { from: 1 })), true],
  ["a fork from its repetition", Effect.andThen(retried, Durable.fork(Order, "o", { from: 2 })), false],
  ["`from` with it", Durable.retry(Order, "o", { from: { Pay: undefined } }), false],
  ["a plain retry", Durable.retry(Order, "o"), false]
])("a warning names an undone step only if it is skipped: %s", ([, operation, warns]) =>
  play("one process", call, function* (_, logs) {
    yield* ended
    yield* operation
    assert.strictEqual(logs.join().includes("has undone its step in state 'Pay'"), warns)
  })
)

it.effect.each(calls)("an order is done after the retry of %s, and then its own", ([, Ship]) =>
  play("one process", Ship, function* (bank) {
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

describe.each(durableHosts)("in %s", (host) => {
  it.effect("a rollback leaves what a fork needs to `undoAgain`", () =>
    play(host, call, function* (bank) {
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

  it.effect("a rollback leaves what the fork of a fork needs", () =>
    play(host, call, function* (bank) {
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

  it.effect("a rollback keeps nothing for a fork that was cancelled", () =>
    play(host, call, function* (bank) {
      yield* Durable.cancel(Order, yield* Durable.fork(Order, "o", { from: 1 }))
      yield* ended
      bank.check()
    })
  )

  it.effect.each([
    ["at work", caught, "1 minute"],
    ["done", caught, "2 hours"],
    ["an item", each.join(Join.allSettled, ({ to }) => to.Done.after("1 day")), "2 hours"],
    ["awaiting a further attempt", call.retry({ schedule: Schedule.spaced("1 day") }), "2 hours"],
    ["repeated since", all.retry({ schedule: Schedule.spaced("4 hours") }), "210 minutes"]
  ] as const)("a child that was retried alone is undone once with its parent: %s", ([, Ship, later]) =>
    play(host, Ship, function* (bank) {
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

  it.effect.each(calls)("a cancellation that the option `rollback` spares ends %s until a retry", ([, Ship]) =>
    play(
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

it.effect("a rollback refunds nothing under a fork that has failed after a final state", () => {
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

it.effect.each([Schema.Unknown, Schema.Any, Schema.Defect()])(
  "a parent owes the failed refund of a grandchild that declares any failure, until one `undoAgain`: %#",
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
  ["`from` after all work", ended, Durable.retry(Order, "o", { from: { Done: undefined } }), undefined]
])("a warning names the work that may take effect twice: %s", ([, before, operation, states]) =>
  play("one process", call, function* (_, logs) {
    yield* before
    yield* operation
    assert.strictEqual(/may have work in (.*) that was not undone/.exec(logs.join())?.[1], states)
  })
)

it.effect.each([0, 1])("a fork from step %i warns only of earlier steps that the first run can undo", (from) =>
  play("one process", call, function* (_, logs) {
    yield* Durable.fork(Order, "o", { from })
    assert.strictEqual(logs.join().includes("keeps its step in state 'Pay'"), from === 1)
  })
)

it.effect("a step of a child that a person has undone gets a new key", () =>
  play(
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

it.effect("a success during a cancellation without compensation is undone by a later rollback", () => {
  const bank = new Bank()
  const Ship = Order.task("Ship", (context) =>
    bank.isDown ? Effect.fail("down") : Effect.as(Effect.delay(bank.pay("van", context), "1 hour"), context.to.Done())
  ).compensate({ Done: bank.refund }, { uninterruptible: true })
  bank.isDown = false
  return play("one process", Ship, function* () {
    yield* terminated
    bank.check("van")
    bank.isDown = true
    yield* retried
    bank.check()
  })
})

it.effect("a child that no code could read when its parent was cancelled continues with that parent", () => {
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
})

it.effect("a grandchild that was retried alone is undone although its parent is done without steps", () => {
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
