/**
 * The `rollback` option applies only to a failure that ends the run. Attempts and branches that are discarded along the
 * way are always undone.
 */
import { assert, describe, it } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Schedule, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler, ServiceOf } from "sluice/types"
import { passing } from "../../../support/processes.ts"
import { local, shareOf } from "../../../support/shares.ts"
import { Bank, type Context } from "../../Bank.ts"
import { durableHosts, serve } from "../../hosts.ts"

class Order extends Workflow.define("Order")
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

class Card extends Workflow.define("Card")
  .failure(CompensationFailed)
  .state("Charge", Schema.String, ["Clear"])
  .state("Clear", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

const never = { rollback: () => false }
const hourly = { times: 2, schedule: Schedule.spaced("1 hour") }
const done = ({ to }: Pick<Workflow.Context<typeof Order, "Pay">, "to">) => to.Done()

/** An external service that fails for the first ten seconds. */
const partner = Effect.flatMap(
  Effect.delay(
    Effect.clockWith((clock) => clock.currentTimeMillis),
    "6 seconds"
  ),
  (now) => (now < 10_000 ? Effect.fail("down") : Effect.void)
)

const down = Effect.delay(Effect.fail("down"), "6 seconds")

const cardOf = (bank: Bank) =>
  Card.implement(
    {
      Charge: Card.task("Charge", (context) =>
        Effect.as(bank.pay(context.payload, context), context.to.Clear(context.payload))
      ).compensate({ Clear: bank.refund }),
      Clear: ({ payload, to }) => Effect.as(Effect.sleep(payload === "slow" ? "1 hour" : "1 second"), to.Paid())
    },
    never
  )

const both = (bank: Bank, stock = partner) =>
  Order.split("Pay", { card: (context) => bank.pay("card", context), stock: () => stock })
    .journal({ card: Schema.Void })
    .compensate({ card: bank.refund })
    .join(Join.all, done)

const unsure =
  (bank: Bank, answer = partner) =>
  (context: Context) =>
    Effect.andThen(bank.pay("card", context), answer)

const unsureTask = (bank: Bank, answer = partner) =>
  Order.task("Pay", (context) => Effect.as(unsure(bank, answer)(context), context.to.Done())).compensate(
    {},
    { unfinished: bank.refund }
  )

const race = (bank: Bank, slow: Effect.Effect<void, string>) =>
  Order.split("Pay", {
    fast: (context) => Effect.andThen(bank.pay("fast", context), Effect.sleep("1 minute")),
    slow: (context) => Effect.andThen(bank.pay("slow", context), slow)
  })
    .journal({ fast: Schema.Void, slow: Schema.Void })
    .compensate({ slow: bank.refund }, { unfinished: true })

type Pay = Handler<typeof Order, "Pay", "Done", unknown, ServiceOf<typeof Card>>

const cases: ReadonlyArray<readonly [what: string, pay: (bank: Bank) => Pay, kept: ReadonlyArray<string>]> = [
  ["a `split` is retried", (bank) => both(bank).retry({ times: 2 }), ["card"]],
  ["a `split` is retried an hour later", (bank) => both(bank).retry(hourly), ["card"]],
  ["the failure of a `split` is caught", (bank) => both(bank, down).catch(done), ["card"]],
  ["the timeout of a `split` is caught", (bank) => both(bank).timeout("3 seconds").catch(done), ["card"]],
  ["a guard restarts a `split`", (bank) => both(bank).guard(Effect.retry({ times: 2 })), ["card"]],
  ["a timer ends a `split`", (bank) => both(bank).after("3 seconds", done), []],
  ["a task with `unfinished` is retried", (bank) => unsureTask(bank).retry(hourly), ["card"]],
  ["the failure of a task with `unfinished` is caught", (bank) => unsureTask(bank, down).catch(done), []],
  ["a branch loses a race", (bank) => race(bank, Effect.never).join(Join.any, done), ["fast"]],
  [
    "a join proceeds without a failed branch",
    (bank) => race(bank, Effect.fail("down")).join(Join.allSettled, done),
    ["fast"]
  ],
  [
    "a branch is retried",
    (bank) =>
      Order.split("Pay", { card: unsure(bank) })
        .journal({ card: Schema.Void })
        .compensate({ card: bank.refund }, { unfinished: true })
        .policy({ card: (branch) => branch.retry(hourly) })
        .join(Join.all, done),
    ["card"]
  ],
  [
    "a child loses a race",
    () =>
      Order.forEach(
        "Pay",
        () => ["slow", "fast"],
        Workflow.call(Card, ({ item }) => item)
      ).join(Join.any, done),
    ["fast"]
  ],
  [
    "a join fails after its child has ended",
    () =>
      Order.split("Pay", { card: Workflow.call(Card, () => "card"), stock: () => down })
        .join(Join.all, done)
        .catch(done),
    ["card"]
  ]
]

const ran = (host: (typeof durableHosts)[number] | "memory", bank: Bank, pay: Pay) => {
  const order = Order.implement({ Pay: pay }, never)
  return host === "memory"
    ? Effect.provide(order.run(), Workflow.layer(cardOf(bank)))
    : durably(host, bank, pay, Order.run())
}

const durably = <A, E>(
  host: (typeof durableHosts)[number],
  bank: Bank,
  pay: Pay,
  test: Effect.Effect<A, E, ServiceOf<typeof Order>>
) =>
  Effect.flatMap(
    serve(host, Layer.provide(Durable.layer(Order.implement({ Pay: pay }, never)), Durable.layer(cardOf(bank)))),
    (journal) => Effect.provide(test, Layer.provide(Durable.client(Order), journal))
  )

describe.each(shareOf([...durableHosts, "memory"] as const))(
  "workflows with rollback turned off (execution mode: %s)",
  (host) => {
    it.effect.each(cases)(
      "a run still compensates discarded attempts and branches (reason for discarding them: %s)",
      ([, pay, kept]) =>
        Effect.gen(function* () {
          const bank = new Bank()
          assert.strictEqual((yield* passing(ran(host, bank, pay(bank))))?._tag, "Done")
          bank.check(...kept)
        })
    )

    // Every attempt times out. The last one fails the run, so the `rollback` option applies to it.
    it.effect("a step's timed-out attempts are compensated, except for the last one, which fails the run", () =>
      Effect.gen(function* () {
        const bank = new Bank()
        const exit = yield* passing(Effect.exit(ran(host, bank, both(bank).timeout("1 second").retry({ times: 1 }))))
        assert.isTrue(exit !== undefined && Exit.isFailure(exit) && Cause.hasFails(exit.cause))
        bank.check("card")
      })
    )

    // Every attempt fails, an hour apart. The last one fails the run, so the `rollback` option applies to it.
    it.effect.each<readonly [what: string, pay: (bank: Bank) => Pay]>([
      ["a split", (bank) => both(bank, down).retry(hourly)],
      ["a task", (bank) => unsureTask(bank, down).retry(hourly)],
      [
        "a branch",
        (bank) =>
          Order.split("Pay", { card: unsure(bank, down) })
            .journal({ card: Schema.Void })
            .compensate({ card: bank.refund }, { unfinished: true })
            .policy({ card: (branch) => branch.retry(hourly) })
            .join(Join.all, done)
      ]
    ])(
      "a step's failed attempts are compensated, except for the last one, which fails the run (kind of step: %s)",
      ([, pay]) =>
        Effect.gen(function* () {
          const bank = new Bank()
          assert.strictEqual(yield* passing(Effect.flip(ran(host, bank, pay(bank)))), "down")
          bank.check("card")
        })
    )
  }
)

local.it.effect.each([
  ["retry", "done", ["card"]],
  ["undoAgain", "failed", []]
] as const)(
  "an operator can still retry or compensate a run that failed with rollback turned off (operator calls: %s)",
  ([action, status, kept]) =>
    Effect.gen(function* () {
      const bank = new Bank()
      const operate = Effect.gen(function* () {
        const id = yield* Durable.start(Order, undefined)
        yield* Effect.sleep("1 minute")
        bank.check("card")
        yield* action === "retry" ? Durable.retry(Order, id) : Durable.undoAgain(Order, id)
        yield* Effect.sleep("1 minute")
        return (yield* Durable.get(Order, id)).status
      })
      assert.strictEqual(yield* passing(durably("one process", bank, both(bank), operate)), status)
      bank.check(...kept)
    })
)
