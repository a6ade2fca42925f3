/**
 * If a failed child skips its rollback because of its `rollback` option, its parent becomes responsible for undoing
 * those steps.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Exit, Layer, Schedule, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler, ServiceOf } from "sluice/types"
import { passing } from "../../../support/processes.ts"
import { Bank } from "../../Bank.ts"
import { type DurableHost, durableHosts, serve } from "../../hosts.ts"

class Card extends Workflow.define("Card")
  .failure(CompensationFailed)
  .failure(Schema.String)
  .state("Charge", Schema.Void, ["Clear"])
  .state("Clear", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

class Order extends Workflow.define("Order")
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Done", "Refused"])
  .exit("Done", Schema.Void, { final: true })
  .exit("Refused", Schema.Void, { rollback: true })
  .start("Pay") {}

type Pay = Handler<typeof Order, "Pay", "Done" | "Refused", unknown, ServiceOf<typeof Card>>

const never = { rollback: () => false }

/** Fails in the first half hour, and keeps its charge. */
const cardOf = (bank: Bank) =>
  Card.implement(
    {
      Charge: Card.task("Charge", (context) => Effect.as(bank.pay("card", context), context.to.Clear())).compensate({
        Clear: bank.refund
      }),
      Clear: ({ to }) =>
        Effect.clockWith((clock) =>
          clock.currentTimeMillisUnsafe() < 1_800_000 ? Effect.fail("down") : Effect.succeed(to.Paid())
        )
    },
    never
  )

const hourly = { times: 2, schedule: Schedule.spaced("1 hour") }
const call = Order.task(
  "Pay",
  Workflow.call(Card, () => undefined, { Paid: ({ to }) => to.Done() })
)
const split = Order.split("Pay", { card: Workflow.call(Card, () => undefined) })

const children = ["durable", "in memory"] as const

const durably = <A, E>(
  host: DurableHost,
  child: (typeof children)[number],
  bank: Bank,
  [Pay, options]: readonly [Pay, typeof never?],
  test: Effect.Effect<A, E, ServiceOf<typeof Order>>
) => {
  const card = child === "durable" ? Durable.layer(cardOf(bank)) : Workflow.layer(cardOf(bank))
  const workers = Layer.provide(Durable.layer(Order.implement({ Pay }, options ?? {})), card)
  return passing(
    Effect.flatMap(serve(host, workers), (journal) =>
      Effect.provide(test, Layer.provide(Durable.client(Order), journal))
    )
  )
}

const cases: ReadonlyArray<readonly [what: string, pay: Pay, exit: string, kept: ReadonlyArray<string>]> = [
  ["failing with the child's error", call, "failed", ["card"]],
  ["failing at a join with the child's error", split.join(Join.all, ({ to }) => to.Done()), "failed", ["card"]],
  ["catching the error and rolling back", call.catch(({ to }) => to.Refused()), "Refused", []],
  ["continuing past a join without the child", split.join(Join.allSettled, ({ to }) => to.Done()), "Done", []],
  ["retrying the state", call.retry(hourly), "Done", ["card"]],
  [
    "retrying the child's branch",
    split.policy({ card: (branch) => branch.retry(hourly) }).join(Join.all, ({ to }) => to.Done()),
    "Done",
    ["card"]
  ]
]

const ending = Effect.map(Effect.exit(Order.run()), (exit) => (Exit.isSuccess(exit) ? exit.value._tag : "failed"))

// The child fails, and its `rollback` option returns false.
// A parent that fails with the same error compensates nothing.
it.effect.each(cases)(
  "a non-durable parent compensates a failed child's steps only when handling the error (parent's reaction: %s)",
  ([, Pay, exit, kept]) =>
    Effect.gen(function* () {
      const bank = new Bank()
      const live = Layer.provide(Workflow.layer(Order.implement({ Pay })), Workflow.layer(cardOf(bank)))
      assert.strictEqual(yield* passing(Effect.provide(ending, live)), exit)
      bank.check(...kept)
    })
)

// The parent is durable. The child fails, and its `rollback` option returns false.
describe.each(durableHosts)("children that fail without rolling back (worker setup: %s)", (host) => {
  // A parent that fails with the child's error compensates nothing.
  it.effect.each(cases)(
    "a durable parent compensates a failed child's steps only when handling the error (parent's reaction: %s)",
    ([, pay, exit, kept]) =>
      Effect.gen(function* () {
        const bank = new Bank()
        assert.strictEqual(yield* durably(host, "durable", bank, [pay], ending), exit)
        bank.check(...kept)
      })
  )
})

it.effect.each(children)(
  "cancelling a parent compensates a child that failed with its own rollback turned off (kind of child: %s)",
  (child) =>
    Effect.gen(function* () {
      const bank = new Bank()
      const pay = Order.split("Pay", { card: Workflow.call(Card, () => undefined), other: () => Effect.never })
        .policy({ card: (branch) => branch.timeout("1 minute") })
        .join(Join.allSettled, ({ to }) => to.Done())
      const cancel = Effect.gen(function* () {
        const id = yield* Durable.start(Order, undefined)
        yield* Effect.sleep("1 hour")
        bank.check("card")
        yield* Durable.cancel(Order, id)
        yield* Effect.sleep("1 minute")
        return (yield* Durable.get(Order, id)).status
      })
      assert.strictEqual(yield* durably("one process", child, bank, [pay], cancel), "cancelled")
      bank.check()
    })
)

const actions = {
  retry: (id: string) => Durable.retry(Order, id),
  undoAgain: (id: string) => Durable.undoAgain(Order, id),
  from: (id: string) => Durable.retry(Order, id, { from: { Pay: undefined } }),
  visit: (id: string) => Durable.retry(Order, id, { visit: 0 })
}

// The child takes a payment and then fails without rolling back, which makes the parent fail.
describe.each(children)("children that fail without rolling back (kind of child: %s)", (child) => {
  describe.each([undefined, never])("operator actions on the parent (parent's options: %o)", (options) => {
    it.effect.each([
      ["retry", "done", ["card"]],
      ["undoAgain", "failed", []],
      ["from", "RunNotReady", ["card"]],
      ["visit", "RunNotReady", ["card"]]
    ] as const)(
      "retrying or compensating a failed parent does not duplicate its child's side effects (operator's action: `%s`)",
      ([action, result, kept]) =>
        Effect.gen(function* () {
          const bank = new Bank()
          const operate = Effect.gen(function* () {
            const id = yield* Durable.start(Order, undefined)
            yield* Effect.sleep("1 hour")
            bank.check("card")
            assert.lengthOf(yield* Durable.toUndo(Order, id), 1)
            yield* actions[action](id)
            yield* Effect.sleep("1 minute")
            return (yield* Durable.get(Order, id)).status
          }).pipe(Effect.catchTag("RunNotReady", ({ _tag }) => Effect.succeed(_tag)))
          assert.strictEqual(
            yield* durably("one process", child, bank, options ? [call, options] : [call], operate),
            result
          )
          bank.check(...kept)
        })
    )
  })
})
