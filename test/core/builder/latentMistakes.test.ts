/** Mistakes that compile are rejected at startup, with the form that works. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Context, Effect, Layer, Record, Schema, Stream } from "effect"
import { type CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Testing from "sluice/testing"
import type { Handler } from "sluice/types"
import * as z from "zod"
import type { TagOptions } from "../../../src/core/builder/Builder.ts"
import { problemsOf } from "../../support/loose.ts"
import { passing } from "../../support/processes.ts"

class Refund extends Workflow.durable("Refund", { timeout: "1 day" })
  .state("Send", Schema.Unknown, ["Sent"])
  .exit("Sent")
  .start("Send") {}
class Quote extends Workflow.define("Quote").state("Ask", Schema.Void, ["Done"]).exit("Done").start("Ask") {}
const unstarted = Workflow.durable("Order", { timeout: "1 day" })
  .signal("Go")
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done", Schema.Void, { rollback: true })
class Order extends unstarted.start("Pay") {}

type Done = Pick<Workflow.Context<typeof Order, "Pay">, "to">
const done = ({ to }: Done) => to.Done()
const call = Workflow.call(Refund, () => 1)
const callThenDone = Workflow.call(Refund, (_: Done) => 1, { Sent: done })
const callWithoutJournal = Workflow.call(Quote, () => undefined)
const pay = Order.task("Pay", done)
const split = Order.split("Pay", { card: () => 1 }).journal({ card: Schema.Int })
const items = Order.forEach(
  "Pay",
  () => [1],
  () => 1
).journal(Schema.Int)

const undoAdvice = /cannot be a compensation.*Refund\.run\(input/

it.each<readonly [string, Handler<typeof Order, "Pay", "Done", unknown, unknown>, RegExp]>([
  ["a call as an undo", pay.undo(call), undoAdvice],

  ["a call as a branch's undo", split.undo({ card: call }).join(Join.all, done), undoAdvice],
  ["a call as an item's undo", items.undo(call).join(Join.all, done), undoAdvice],
  ["a call as a catch", pay.catch(callThenDone), /cannot be a catch.*a state of its own/],
  ["a call as the catch of a tag", pay.timeout(1).catchTag("StateTimeout", callThenDone), /cannot be a catch/],
  ["a call as an item's catch", items.policy((item) => item.catch(call)).join(Join.all, done), /cannot be a catch/],
  ["a call as a timer", pay.after(1, callThenDone), /cannot be a timer/],
  ["a call as a wait's deadline", Order.wait("Pay", {}).after(1, callThenDone), /cannot be a timer/],
  ["a call in `.on`", pay.on({ Go: callThenDone }), /cannot be a signal handler/],
  ["a call in a wait", Order.wait("Pay", { Go: callThenDone }), /cannot be a signal handler/],
  ["a call as a join function", split.join(Join.all, callThenDone), /cannot be a join function/],
  ["a call as a poll", Order.poll("Pay", callThenDone, { schedule: 1 }), /cannot be the work of a poll/],
  [
    "a call as an exit handler",
    Order.task(
      "Pay",
      Workflow.call(Refund, () => 1, { Sent: callThenDone })
    ),
    /cannot be an exit handler/
  ],
  ["a call in `Durable.once`", Order.task("Pay", Durable.once(callThenDone)), /cannot be inside `Durable.once`/]
])("`implement` rejects %s", (_, Pay, message) => {
  expect(problemsOf(() => Order.implement({ Pay }))).toEqual([expect.stringMatching(message)])
})

it("a definition rejects a rule whose `without` is part of its `after`", () => {
  expect(() => unstarted.never({ reach: "Pay", after: "Pay -> Done", without: "Pay -> Done" }).start("Pay")).toThrow(
    "a rule can never be broken"
  )
})

describe("a tag's limits", () => {
  const implement = (limits: TagOptions) =>
    Workflow.define("Copy")
      .tag("shop", Schema.String, limits)
      .state("Work", Schema.Void, ["Done"])
      .exit("Done")
      .start("Work")
      .implement({ Work: ({ to }) => to.Done() })

  it.each<TagOptions>([{ concurrency: 1 }, { rate: { limit: 1, window: "1 second" } }])(
    "are rejected without a journal (%j)",
    (limits) => expect(() => implement(limits)).toThrow("the limits of tag 'shop' need a journal")
  )

  it.effect("are not needed for a run in memory", () =>
    Effect.map(implement({}).run(), ({ _tag }) => expect(_tag).toBe("Done"))
  )

  it.effect("keep neither the test kit from running a durable workflow, nor a stub from replacing it", () =>
    Effect.gen(function* () {
      const Limited = unstarted.tag("shop", Schema.String, { concurrency: 1 }).start("Pay")
      Testing.assertReport(yield* Testing.run(Limited.implement({ Pay: ({ to }) => to.Done() }), undefined), {
        outcome: "Done"
      })
      const stub = Testing.layer(Limited, ({ to }) => to.Done())
      expect((yield* Effect.provide(Limited.run(), stub))._tag).toBe("Done")
    })
  )
})

it.effect("the recommended way to undo with another workflow refunds once, wherever the process crashes", () =>
  Effect.gen(function* () {
    const keys = new Set<string>()
    const refund = Refund.implement({
      Send: ({ run, to }) => Effect.sync(() => keys.add(run.idempotencyKey) && to.Sent())
    })
    const order = Order.implement({ Pay: pay.undo(({ run }) => Refund.run(1, { id: run.idempotencyKey })) })
    const report = yield* Testing.crashes(order, undefined, {
      process: Durable.layer(refund),
      reset: () => keys.clear(),
      effects: () => keys.size
    })
    expect(report).toMatchObject({ effects: 1, run: { status: "undone" } })
    Testing.assertSurvives(report)
  })
)

it.effect("a call inside a function dies with a pointer to the recipe for a conditional branch", () =>
  Effect.gen(function* () {
    const quote = Quote.implement({
      Ask: Quote.split("Ask", { wrapped: (context) => callWithoutJournal(context) }).join(Join.all, ({ to }) =>
        to.Done()
      )
    })
    expect(String((yield* Testing.run(quote, undefined)).error)).toContain("'A conditional branch' in docs/recipes.md")
  })
)

it.effect("a parent catches the cancellation of a durable child by its tag", () => {
  const refund = Refund.implement({ Send: ({ to }) => to.Sent.after("1 hour") })
  const order = Order.implement({ Pay: Order.task("Pay", callThenDone).catchTag("RunCancelled", done) })
  return Effect.gen(function* () {
    const id = yield* Durable.start(Order, undefined)
    const [child] = yield* Effect.delay(Durable.list(Refund), "1 minute")
    yield* Durable.cancel(Refund, child!.id)
    expect(yield* Effect.delay(Durable.get(Order, id), "1 minute")).toMatchObject({ state: "Done" })
  }).pipe(
    Effect.provide(
      Durable.layer(order).pipe(Layer.provideMerge(Durable.layer(refund)), Layer.provide(MemoryJournal.layer))
    ),
    passing
  )
})

describe("a guard that provides a service", () => {
  class Bank extends Context.Service<Bank, number>()("Bank") {}
  const provideBank = Effect.provideService(Bank, 1)
  const useBank = Bank.use(Effect.succeed)
  const slow = Order.task("Pay", ({ to }) => Effect.as(Effect.sleep(10), to.Done()))

  it.effect.each<readonly [string, Handler<typeof Order, "Pay", "Done", unknown, never>]>([
    ["an undo", pay.undo(() => useBank).guard((work) => provideBank(work))],
    ["a timer", slow.after(1, ({ to }) => Effect.as(useBank, to.Done())).guard((work) => provideBank(work))],
    [
      "an item's undo",
      items
        .undo(() => useBank)
        .policy((item) => item.guard((work) => provideBank(work)))
        .join(Join.all, done)
    ],
    [
      "a stream of items",
      Order.forEach(
        "Pay",
        () => Stream.fromEffect(useBank),
        () => 1
      )
        .policy((item) => item.guard((work) => provideBank(work)))
        .join(Join.all, done)
    ]
  ])("does not provide it to %s, whose error names the fix", ([, Pay]) =>
    Effect.gen(function* () {
      const { error, stuck } = yield* Testing.run(Order.implement({ Pay }), undefined)
      expect(stuck?.detail ?? Cause.pretty((error as CompensationFailed).failures[0]!.cause)).toMatch(
        /Service not found: Bank.*put `.guard` before `.undo`/
      )
    })
  )

  it.effect("leaves the service in the workflow's type if it comes before the undo", () =>
    Effect.gen(function* () {
      const run = Testing.run(
        Order.implement({ Pay: pay.guard((work) => provideBank(work)).undo(() => useBank) }),
        undefined
      )
      // @ts-expect-error The run needs `Bank`.
      void (run satisfies Effect.Effect<unknown>)
      Testing.assertReport(yield* provideBank(run), { outcome: "Done" })
    })
  )
})

it("`undefined` as an initial value is rejected exactly if the key's type excludes it", () => {
  const rejecting = {
    effect: Schema.Int,
    zod: z.number(),
    nullable: z.number().nullable(),
    defaulted: z.number().default(5),
    throwing: Schema.declare((value): value is string => (value as string).length > 0)
  }
  const allowing = {
    a: Schema.UndefinedOr(Schema.Int),
    b: Schema.Unknown,
    c: z.number().nullish(),
    d: z.void(),
    e: Workflow.type<number | undefined>()
  }
  const schemas = { ...rejecting, ...allowing }
  // The cast stands in for a project without `exactOptionalPropertyTypes`.
  const Cart = Workflow.define("Cart")
    .store(schemas, Record.map(schemas, () => undefined) as {})
    .store({ unset: z.number(), email: z.email() }, { email: "" })
    .state("Add", Schema.Void, ["Done"])
    .exit("Done")
    .start("Add")
  expect(problemsOf(() => Cart.implement({ Add: ({ to }) => to.Done() }))).toEqual(
    Object.keys(rejecting)
      .sort()
      .map((key) => expect.stringContaining(`store key '${key}' is \`undefined\``))
  )
})
