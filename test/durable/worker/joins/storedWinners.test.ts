/**
 * The first payment provider is down, later providers have paid, and the process stops during the join. After the
 * restart the first provider works again, but must not be used.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { Bank, type Context } from "../../Bank.ts"

class Payout extends Workflow.durable("Payout", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid", Schema.Array(Schema.String))
  .start("Pay") {}

describe.each(["split", "list", "stream", "list with policies"] as const)(
  "restarting after some branches succeed (branches defined by: %s)",
  (source) => {
    it.effect.each([
      ["`Join.atLeast(1)`", Join.atLeast(1), ["b"]],
      ["`Join.atLeast(2)`", Join.atLeast(2), ["b", "c"]],
      ["a join with a deadline", Join.allSettled({ within: "1 minute" }), ["b", "c"]]
    ] as const)(
      "a failed branch is not repeated if enough other branches have already succeeded (join rule: %s)",
      ([, rule, paid]) => {
        const bank = new Bank()
        const pay = (by: string) => (context: Context) =>
          by === "a" && bank.isDown
            ? Effect.fail("down")
            : Effect.as(Effect.delay(bank.pay(by, context), "1 second"), by)
        const join = ({
          results,
          to
        }: Workflow.Context<typeof Payout, "Pay"> & {
          readonly results: { readonly successes: ReadonlyArray<{ readonly value: string }> }
        }) => (bank.isDown ? Effect.never : Effect.succeed(to.Paid(results.successes.map(({ value }) => value))))
        const inTurn = { concurrency: 1 }
        const list = Payout.forEach(
          "Pay",
          () => ["a", "b", "c"],
          (context) => pay(context.item)(context),
          inTurn
        ).journal(Schema.String)
        const Pay = {
          split: Payout.split("Pay", { a: pay("a"), b: pay("b"), c: pay("c") }, inTurn)
            .journal({ a: Schema.String, b: Schema.String, c: Schema.String })
            .join(rule, join),
          list: list.join(rule, join),
          stream: Payout.forEach(
            "Pay",
            () => Stream.make("a", "b", "c"),
            (context) => pay(context.item)(context),
            { ...inTurn, name: ({ item }) => item }
          )
            .journal(Schema.String)
            .join(rule, join),
          "list with policies": list.policy((item) => item.timeout("5 seconds").retry({ times: 1 })).join(rule, join)
        }[source]
        const worker = () => Effect.provide(Durable.layer(Payout.implement({ Pay }), { shutdownTimeout: 0 }))
        return Effect.gen(function* () {
          const id = yield* Durable.start(Payout, undefined).pipe(Effect.tap(TestClock.adjust("2 minutes")), worker())
          bank.isDown = false
          const { payload } = yield* TestClock.adjust("2 minutes").pipe(
            Effect.andThen(Durable.wait(Payout, id)),
            worker()
          )
          expect(payload).toEqual(paid)
          bank.check(...paid)
        }).pipe(Effect.provide(MemoryJournal.layer))
      }
    )
  }
)

it.effect(
  "a restarted run gives a failed `forEach` item no new attempt if the time limit of `Join.allSettled` has passed",
  () => {
    const bank = new Bank()
    const Pay = Payout.forEach(
      "Pay",
      () => ["a", "b"],
      ({ item, run }) =>
        item === "a" && bank.isDown
          ? Effect.fail("down")
          : Effect.andThen(bank.pay(item, { run }), Effect.sleep("1 second"))
    )
      .journal(Schema.Void)
      .join(Join.allSettled({ within: "1 minute" }), ({ to }) =>
        bank.isDown ? Effect.never : Effect.succeed(to.Paid([]))
      )
    const worker = () => Effect.provide(Durable.layer(Payout.implement({ Pay }), { shutdownTimeout: 0 }))
    return Effect.gen(function* () {
      const id = yield* Durable.start(Payout, undefined).pipe(Effect.tap(TestClock.adjust("2 minutes")), worker())
      bank.isDown = false
      yield* TestClock.adjust("2 minutes").pipe(Effect.andThen(Durable.wait(Payout, id)), worker())
      bank.check("b")
    }).pipe(Effect.provide(MemoryJournal.layer))
  }
)

// The failed item got no response, so its side effect may have happened.
// One item fails and the other wins. The process then restarts while the join handler is executing.
it.effect("a restart does not lose the compensation of a `forEach` item that failed in a `Join.any` race", () => {
  const bank = new Bank()
  const Pay = Payout.forEach(
    "Pay",
    () => ["a", "b"],
    ({ item, run }) =>
      Effect.andThen(
        bank.pay(item, { run }),
        item === "a" && bank.isDown ? Effect.fail("no answer") : Effect.sleep("1 second")
      )
  )
    .journal(Schema.Void)
    .undo(bank.refund, { grace: Infinity })
    .join(Join.any, ({ to }) => (bank.isDown ? Effect.never : Effect.succeed(to.Paid([]))))
  const worker = () => Effect.provide(Durable.layer(Payout.implement({ Pay }), { shutdownTimeout: 0 }))
  return Effect.gen(function* () {
    const id = yield* Durable.start(Payout, undefined).pipe(Effect.tap(TestClock.adjust("2 minutes")), worker())
    bank.isDown = false
    yield* TestClock.adjust("2 minutes").pipe(Effect.andThen(Durable.wait(Payout, id)), worker())
    bank.check("b")
  }).pipe(Effect.provide(MemoryJournal.layer))
})
