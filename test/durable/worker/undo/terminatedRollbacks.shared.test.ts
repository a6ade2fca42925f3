/**
 * An operator terminates a run whose compensation retries forever, and resumes the compensation later with `undoAgain`.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schedule, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler, ServiceOf } from "sluice/types"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { passing } from "../../../support/processes.ts"
import { local, shareOf } from "../../../support/shares.ts"
import { Bank } from "../../Bank.ts"
import { durableHosts, serve } from "../../hosts.ts"

class Card extends Workflow.durable("Card", { timeout: Infinity })
  .failure(CompensationFailed)
  .state("Charge", Schema.Void, ["Clear"])
  .state("Clear", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Ship", "Returned"])
  .state("Ship", Schema.Void, ["Returned"])
  .exit("Returned", Schema.Void, { rollback: true })
  .start("Pay") {}

type Pay = Handler<typeof Order, "Pay", "Ship" | "Returned", unknown, ServiceOf<typeof Card>>

const next = ({ payload, to }: Pick<Workflow.Context<typeof Order, "Pay">, "payload" | "to">) =>
  payload === undefined ? to.Ship() : to.Returned()
const forEver = { grace: 0, retry: { schedule: Schedule.spaced("25 minutes") } }
const refund = (bank: Bank) => (context: Parameters<Bank["refund"]>[0]) =>
  bank.isDown ? Effect.fail("down") : bank.refund(context)

const cardOf = (bank: Bank) =>
  Card.implement({
    Charge: Card.task("Charge", (context) => Effect.as(bank.pay("card", context), context.to.Clear())).undo(
      refund(bank),
      forEver
    ),
    Clear: ({ to }) => to.Paid()
  })

const task = (bank: Bank, target: "Ship" | "Returned") =>
  Order.task("Pay", (context) => Effect.as(bank.pay("card", context), context.to[target]()))
const split = (bank: Bank, other: Effect.Effect<void, string>) =>
  Order.split("Pay", {
    card: (context) => Effect.andThen(bank.pay("card", context), Effect.never),
    other: () => Effect.delay(other, "1 second")
  })
    .journal({ card: Schema.Void })
    .undo({ card: refund(bank) }, forEver)
const call = Order.task(
  "Pay",
  Workflow.call(Card, () => undefined, { Paid: next })
)

const cases: ReadonlyArray<readonly [what: string, pay: (bank: Bank) => Pay]> = [
  ["an earlier state", (bank) => task(bank, "Ship").undo(refund(bank), forEver)],
  ["the state before a rollback exit", (bank) => task(bank, "Returned").undo(refund(bank), forEver)],
  [
    "a Promise that never settles",
    (bank) =>
      task(bank, "Ship").undo((context) =>
        bank.isDown ? new Promise<void>(() => {}) : Effect.runPromise(bank.refund(context))
      )
  ],
  ["a branch that lost a race", (bank) => split(bank, Effect.void).join(Join.any, next)],
  ["a failed join", (bank) => split(bank, Effect.fail("busy")).join(Join.all, next).catch(next)],
  ["a child that its parent undoes", () => call]
]

const orderOf = (Pay: Pay) =>
  Order.implement({
    Pay,
    Ship: ({ to }) => to.Returned()
  })

const hour = Effect.sleep("1 hour")

/** Checks that a terminated order lists its steps to undo, and that `undoAgain` undoes them. */
const owes = Effect.fnUntraced(function* (bank: Bank, id: string) {
  const { reason, status } = yield* Durable.get(Order, id)
  assert.strictEqual(status, "failed")
  assert.include(reason, "could not be rolled back")
  assert.isNotEmpty(yield* Durable.toUndo(Order, id))
  bank.check("card")
  bank.isDown = false
  yield* Durable.undoAgain(Order, id)
  yield* hour
  bank.check()
  return yield* Durable.toUndo(Order, id)
})

describe.each(durableHosts)("terminating a run during a compensation (worker setup: %s)", (host) => {
  const operating = <A, E>(bank: Bank, pay: Pay, test: Effect.Effect<A, E, Order | Card>) =>
    Effect.gen(function* () {
      const journal = yield* serve(host, Layer.provide(Durable.layer(orderOf(pay)), Durable.layer(cardOf(bank))))
      return yield* Effect.provide(
        test,
        Layer.provide(Layer.merge(Durable.client(Order), Durable.client(Card)), journal)
      )
    }).pipe(passing)

  it.effect.each(shareOf(cases))(
    "an operator can later finish the compensation by calling `Durable.undoAgain` (work being compensated: %s)",
    ([, pay]) =>
      Effect.gen(function* () {
        const bank = new Bank()
        const test = Effect.gen(function* () {
          const id = yield* Effect.tap(Durable.start(Order, undefined), hour)
          yield* Effect.andThen(Durable.cancel(Order, id, { compensate: false }), hour)
          assert.isEmpty(yield* Durable.list(Card, { status: "undoing" }))
          return yield* owes(bank, id)
        })
        assert.deepStrictEqual(yield* operating(bank, pay(bank), test), [])
      })
  )

  // The operator terminates the child, and then calls `Durable.undoAgain` on the parent.
  local.it.effect("an operator can finish a terminated child's compensation by resuming the parent's rollback", () =>
    Effect.gen(function* () {
      const bank = new Bank()
      const test = Effect.gen(function* () {
        const id = yield* Effect.tap(Durable.start(Order, undefined), hour)
        const [child] = yield* Durable.list(Card, { status: "undoing" })
        yield* Effect.andThen(Durable.cancel(Card, child!.id, { compensate: false }), hour)
        return yield* owes(bank, id)
      })
      assert.deepStrictEqual(yield* operating(bank, call, test), [])
    })
  )
})

// Each run has a compensation that is stuck when the operator terminates the run.
describe("terminating runs without a permanent worker", () => {
  class Newer extends Workflow.durable("Order", { version: 2, timeout: Infinity })
    .state("Wait", Schema.Void, ["Done"])
    .exit("Done")
    .start("Wait") {}

  const terminated = (bank: Bank, pay: Pay, next?: Layer.Layer<never, never, Durable.Journal>) =>
    Effect.gen(function* () {
      const journal = Layer.succeed(Durable.Journal, make())
      const process = Layer.provide(
        Durable.layer(orderOf(pay), { shutdownTimeout: 0 }),
        Durable.layer(cardOf(bank), { shutdownTimeout: 0 })
      )
      const id = yield* Effect.provide(
        Effect.tap(Durable.start(Order, undefined), hour),
        Layer.provide(process, journal)
      )
      yield* Effect.provide(
        Durable.cancel(Order, id, { compensate: false }),
        Layer.provide(Durable.client(Order), journal)
      )
      if (next !== undefined) yield* Effect.provide(hour, Layer.provide(next, journal))
      return yield* Effect.provide(Effect.andThen(hour, owes(bank, id)), Layer.provide(process, journal))
    }).pipe(passing)

  it.effect.each(shareOf(cases))(
    "a terminated run can still be compensated after a worker comes back online (work being compensated: %s)",
    ([, pay]) =>
      Effect.gen(function* () {
        const bank = new Bank()
        assert.deepStrictEqual(yield* terminated(bank, pay(bank)), [])
      })
  )

  // There is no permanent worker. `Durable.work` is called every ten minutes instead.
  it.effect.each(shareOf(cases.filter(([what]) => !what.includes("Promise"))))(
    "a periodically started worker can compensate a terminated run (work being compensated: %s)",
    ([, pay]) =>
      Effect.gen(function* () {
        const bank = new Bank()
        const workers = Layer.provide(Durable.layer(orderOf(pay(bank))), Durable.layer(cardOf(bank)))
        const scenario = Effect.gen(function* () {
          yield* Effect.forkScoped(Effect.forever(Effect.delay(Durable.work(workers), "10 minutes")))
          const id = yield* Effect.tap(Durable.start(Order, undefined), hour)
          yield* Effect.andThen(Durable.cancel(Order, id, { compensate: false }), hour)
          return yield* owes(bank, id)
        })
        const client = Layer.provideMerge(Durable.client(Order), Layer.succeed(Durable.Journal, make()))
        assert.deepStrictEqual(yield* passing(Effect.provide(Effect.scoped(scenario), client)), [])
      })
  )

  // The worker with the incompatible version is the one that handles the termination.
  // The deploy is then reverted, and an operator resumes the compensation.
  local.it.effect.each(cases.slice(0, 2))(
    "deploying an incompatible workflow version does not lose a terminated run's pending compensations (work being compensated: %s)",
    ([, pay]) =>
      Effect.gen(function* () {
        const bank = new Bank()
        const newer = Durable.layer(Newer.implement({ Wait: ({ to }) => to.Done() }))
        assert.deepStrictEqual(yield* terminated(bank, pay(bank), newer), [])
      })
  )
})
