/**
 * The journal records that a durable step has started, so the next process can undo the step if it ended without a
 * result.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Exit, Layer, Schedule, Schema } from "effect"
import { CompensationFailed, Join, StateTimeout, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { short } from "../../../support/keys.ts"
import { passing } from "../../../support/processes.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Schema.Union([CompensationFailed, Schema.Literal("sold out")]))
  .state("Charge", Schema.String, ["Ship"])
  .state("Ship", Schema.String, ["Shipped"])
  .exit("Shipped", Schema.String)
  .start("Charge") {}

const charging = (log: Array<string>, end: Effect.Effect<void>) =>
  Order.task("Charge", ({ payload, run, to }) => {
    log.push(`charge ${payload} as ${short(run.idempotencyKey)}`)
    return Effect.as(end, to.Ship(payload))
  }).undo(({ payload, run }) => void log.push(`undo ${payload} of ${short(run.workKey)}`), { grace: 0 })

const ship = ({ payload, to }: Workflow.Context<typeof Order, "Ship">) => to.Shipped(payload)

const process = <R>(
  memory: MemoryDatabase,
  order: Workflow.Workflow<typeof Order, CompensationFailed | "sold out", R>
) => Durable.layer(order, { shutdownTimeout: 0 }).pipe(Layer.provide(Layer.sync(Durable.Journal, () => make(memory))))

const start = Durable.start(Order, "card", { id: "o-1" })
const ending = Effect.exit(Durable.wait(Order, "o-1"))

describe("cancelling runs after a shutdown", () => {
  const cancelled = <R>(order: Workflow.Workflow<typeof Order, CompensationFailed | "sold out", R>) =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      yield* Effect.provide(Effect.andThen(start, Effect.sleep("1 second")), process(memory, order))
      const outside = Layer.provide(Durable.client(Order), Layer.succeed(Durable.Journal, make(memory)))
      yield* Effect.provide(Durable.cancel(Order, "o-1"), outside)
      return yield* Effect.provide(ending, process(memory, order))
    }).pipe(passing)

  it.effect("the next process compensates the task that the shutdown interrupted, instead of executing it again", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const exit = yield* cancelled(Order.implement({ Charge: charging(log, Effect.never), Ship: ship }))
      assert.isTrue(exit !== undefined && Exit.hasInterrupts(exit))
      assert.deepStrictEqual(log, ["charge card as o-1/0", "undo card of o-1/0"])
    })
  )

  // The cancellation is handled by the process that starts after the shutdown.
  it.effect("a cancelled run compensates both its completed branches and those that the shutdown interrupted", () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const Charge = Order.split("Charge", { card: () => "paid", cash: () => Effect.never })
        .journal({ card: Schema.String, cash: Schema.Void })
        .undo({
          card: ({ result }) => void log.push(`undo ${result}`),
          cash: ({ run }) => void log.push(`undo what came of ${short(run.workKey)}`)
        })
        .join(Join.all, ({ results, to }) => to.Ship(results.card))
      yield* cancelled(Order.implement({ Charge, Ship: ship }))
      assert.deepStrictEqual(log, ["undo what came of o-1/0/1.cash", "undo paid"])
    })
  )
})

// A shutdown interrupts both items, and the `forEach` fails after the restart.
it.effect.each<
  [
    what: string,
    items: ReadonlyArray<string | ReadonlyArray<string>>,
    options: { readonly name?: (context: { readonly index: number }) => string }
  ]
>([
  ["named strings", ["card:a", "card:b"], { name: ({ index }) => `card ${index}` }],
  ["arrays", [["card:a"], ["card:b"]], {}]
])(
  "a `forEach` compensates all of its interrupted items if it fails after a restart and is cancelled (kind of items: %s)",
  ([, items, options]) =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const memory = new MemoryDatabase()
      const order = (charge: Effect.Effect<string, "sold out">) =>
        Order.implement({
          Charge: Order.forEach(
            "Charge",
            () => items,
            () => charge,
            options
          )
            .undo(({ item }) => void log.push(`undo ${item}`))
            .journal(Schema.String)
            .join(Join.all, ({ payload, to }) => to.Ship(payload)),
          Ship: ship
        })
      yield* passing(
        Effect.gen(function* () {
          yield* Effect.provide(Effect.andThen(start, Effect.sleep("1 second")), process(memory, order(Effect.never)))
          const failure = Effect.all([
            Effect.flip(Durable.wait(Order, "o-1", { unlessBlocked: true })),
            Durable.cancel(Order, "o-1"),
            ending
          ])
          return yield* Effect.provide(failure, process(memory, order(Effect.fail("sold out"))))
        })
      )

      assert.deepStrictEqual(log.sort(), ["undo card:a", "undo card:b"])
    })
)

// The shutdown interrupts the first attempt. The attempt fails after the restart, and a retry then succeeds.
it.effect("an interrupted task is compensated just once when it resumes after a restart and fails", () =>
  Effect.gen(function* () {
    const log: Array<string> = []
    const memory = new MemoryDatabase()
    const order = (ends: ReadonlyArray<Effect.Effect<void, "sold out">>) => {
      let count = 0
      const Charge = Order.task("Charge", ({ payload, to }) =>
        Effect.as(
          Effect.suspend(() => ends[count++]!),
          to.Ship(payload)
        )
      )
        .undo(({ run }) => void log.push(short(run.idempotencyKey)))
        .retry({ times: 1 })
      return Order.implement({ Charge, Ship: ship })
    }
    yield* Effect.provide(Effect.andThen(start, Effect.sleep("1 second")), process(memory, order([Effect.never])))
    yield* Effect.provide(ending, process(memory, order([Effect.fail("sold out"), Effect.void])))
    assert.deepStrictEqual(log, ["o-1/0/refund"])
  }).pipe(passing)
)

it.effect("each failed attempt is undone before its delayed retry", () =>
  Effect.gen(function* () {
    const log: Array<string> = []
    let count = 0
    const Charge = Order.task("Charge", ({ payload, to }) =>
      Effect.suspend(() => (++count < 3 ? Effect.fail("sold out" as const) : Effect.succeed(to.Ship(payload))))
    )
      .undo(({ run }) => void log.push(short(run.idempotencyKey)))
      .retry({ times: 2, schedule: Schedule.spaced("1 hour") })
    const order = Order.implement({ Charge, Ship: ship })
    yield* Effect.provide(Effect.andThen(start, ending), process(new MemoryDatabase(), order))
    assert.deepStrictEqual(log, ["o-1/0/refund", "o-1/0.2/refund"])
  }).pipe(passing)
)

class Invoice extends Workflow.durable("Invoice", { timeout: Infinity })
  .failure(Schema.Union([CompensationFailed, StateTimeout]))
  .signal("Paid", Schema.Void)
  .state("Send", Schema.Void, ["Settled"])
  .exit("Settled", Schema.Void)
  .start("Send") {}

// Each call of the compensation gets its own idempotency key.
// The first attempt times out, and the second is cancelled.
it.effect("a step is compensated each time its wait for a signal times out or is cancelled", () =>
  Effect.gen(function* () {
    const log: Array<string> = []
    const Send = Invoice.wait("Send", { Paid: ({ to }) => to.Settled() })
      .undo(({ run }) => void log.push(short(run.idempotencyKey)))
      .timeout("1 hour")
      .retry({ times: 1 })
    const live = Layer.provide(
      Durable.layer(Invoice.implement({ Send })),
      Layer.sync(Durable.Journal, () => make())
    )
    yield* Effect.gen(function* () {
      yield* Durable.start(Invoice, undefined, { id: "i" })
      yield* Effect.sleep("90 minutes")
      assert.deepStrictEqual(log, ["i/0/refund"])
      yield* Durable.cancel(Invoice, "i")
      yield* Effect.exit(Durable.wait(Invoice, "i"))
      assert.deepStrictEqual(log, ["i/0/refund", "i/0.2/refund"])
    }).pipe(Effect.provide(live))
  }).pipe(passing)
)

describe.each([false, true])("tasks with several unsuccessful attempts (durable: %s)", (isDurable) => {
  class Purchase extends declare("Purchase", isDurable)
    .failure(Schema.Union([CompensationFailed, Schema.Literal("declined")]))
    .state("Pay", Schema.Void, ["Return"])
    .state("Return", Schema.Void, ["Returned"])
    .exit("Returned", Schema.Void, { rollback: true })
    .start("Pay") {}

  /** A task whose first two attempts end with `end`, and whose third attempt succeeds. */
  const paying = (log: Array<string>, end: Effect.Effect<void, "declined">) => {
    let count = 0
    return Purchase.task("Pay", ({ to }) => {
      const nth = ++count
      log.push(`pay ${nth}`)
      return Effect.as(nth < 3 ? end : Effect.void, to.Return())
    }).undo(({ result, run }) => {
      if (result !== undefined) return
      // Each compensation must have its own idempotency key, or an external service would ignore the second.
      assert.notInclude(log, short(run.idempotencyKey))
      log.push(short(run.idempotencyKey), `undo ${short(run.workKey)}`)
    })
  }
  type Paying = ReturnType<typeof paying>
  const hourly = { times: 2, schedule: Schedule.spaced("1 hour") }

  it.effect.each<[what: string, end: Effect.Effect<void, "declined">, around: (pay: Paying) => Paying]>([
    ["immediate retries", Effect.fail("declined"), (pay) => pay.retry({ times: 2 })],
    ["hourly retries", Effect.fail("declined"), (pay) => pay.retry(hourly)]
  ])(
    "each unsuccessful attempt is compensated under its own idempotency key (source of the attempts: %s)",
    ([, end, around]) =>
      Effect.gen(function* () {
        const journal = Layer.sync(Durable.Journal, () => make())

        const log: Array<string> = []
        const Return = Purchase.task("Return", ({ to }) => to.Returned())
        const purchase = Purchase.implement({ Pay: around(paying(log, end)), Return })
        const layer = isDurable ? Layer.provide(Durable.layer(purchase), journal) : inMemoryLayer(purchase)
        assert.strictEqual(
          (yield* passing(Effect.provide(Purchase.run(undefined, { id: "p" }), layer)))?._tag,
          "Returned"
        )
        const undone = log
          .filter((line) => line.startsWith("undo"))
          .map((line) => line.replace(/p\/[0-9a-f]{8}/, "p"))
          .sort()
        assert.deepStrictEqual(undone, ["undo p/0", "undo p/0.2"])
      })
  )
})

// The step is retried 50 times, and the run's saved notes must not grow with each attempt.
it.effect("retrying a step many times does not accumulate saved records of its compensated attempts", () =>
  Effect.gen(function* () {
    const log: Array<string> = []
    const memory = new MemoryDatabase()
    const order = Order.implement({
      Charge: charging(log, Effect.fail("sold out" as const) as never).retry({ schedule: Schedule.spaced("1 hour") }),
      Ship: ship
    })
    yield* passing(Effect.provide(Effect.andThen(start, Effect.sleep("50 hours")), process(memory, order)))
    const [run] = memory.runs.values()
    assert.strictEqual(log.length, 2 * 50)
    assert.deepStrictEqual(JSON.parse(run!.standing.notes!).over, {})
  })
)
