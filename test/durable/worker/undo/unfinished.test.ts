/**
 * The journal records that a durable step has started, so the next process can undo the step if it ended without a
 * result.
 */
import { assert, describe, it } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Schedule, Schema } from "effect"
import { CompensationFailed, Join, StateTimeout, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { short } from "../../../support/keys.ts"
import { passing } from "../../../support/processes.ts"

class Order extends Workflow.define("Order")
  .failure(Schema.Union([CompensationFailed, Schema.Literal("sold out")]))
  .state("Charge", Schema.String, ["Ship"])
  .state("Ship", Schema.String, ["Shipped"])
  .exit("Shipped", Schema.String)
  .start("Charge") {}

const charging = (log: Array<string>, end: Effect.Effect<void>) =>
  Order.task("Charge", ({ payload, run, to }) => {
    log.push(`charge ${payload} as ${short(run.idempotencyKey)}`)
    return Effect.as(end, to.Ship(payload))
  }).compensate({}, { unfinished: ({ payload, workKey }) => void log.push(`undo ${payload} of ${short(workKey)}`) })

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
        .compensate(
          { card: ({ value }) => void log.push(`undo ${value}`), cash: () => {} },
          { unfinished: ({ workKey }) => void log.push(`undo what came of ${short(workKey)}`) }
        )
        .join(Join.all, ({ results, to }) => to.Ship(results.card))
      yield* cancelled(Order.implement({ Charge, Ship: ship }))
      assert.deepStrictEqual(log, ["undo what came of o-1/0/1.cash", "undo paid"])
    })
  )
})

// A shutdown interrupts both items, and the `forEach` fails after the restart.
it.effect.each<
  [what: string, items: ReadonlyArray<string | ReadonlyArray<string>>, options: { readonly name?: () => string }]
>([
  ["strings that share a `name`", ["card:a", "card:b"], { name: () => "card" }],
  ["arrays", [["card:a"], ["card:b"]], {}]
])(
  "a `forEach` compensates all of its interrupted items when it fails after a restart (kind of items: %s)",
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
            .compensate(() => {}, { unfinished: ({ item }) => void log.push(`undo ${item}`) })
            .journal(Schema.String)
            .join(Join.all, ({ payload, to }) => to.Ship(payload)),
          Ship: ship
        })
      const error = yield* passing(
        Effect.gen(function* () {
          yield* Effect.provide(Effect.andThen(start, Effect.sleep("1 second")), process(memory, order(Effect.never)))
          const failure = Effect.flip(Durable.wait(Order, "o-1"))
          return yield* Effect.provide(failure, process(memory, order(Effect.fail("sold out"))))
        })
      )
      assert.strictEqual(error, "sold out")
      assert.deepStrictEqual(log.sort(), ["undo card:a", "undo card:b"])
    })
)

it.effect("a compensation meant for unfinished work is not called for a completed step", () =>
  Effect.gen(function* () {
    const log: Array<string> = []
    const order = Order.implement({
      Charge: charging(log, Effect.sleep("1 second")),
      Ship: ({ payload, to }) => (payload === "" ? Effect.succeed(to.Shipped("")) : Effect.fail("sold out" as const))
    })
    const exit = yield* passing(Effect.provide(Effect.andThen(start, ending), process(new MemoryDatabase(), order)))
    assert.isTrue(exit !== undefined && Exit.hasFails(exit))
    assert.deepStrictEqual(log, ["charge card as o-1/0"])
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
        .compensate({}, { unfinished: ({ run }) => void log.push(short(run.idempotencyKey)) })
        .retry({ times: 1 })
      const Ship = ({ payload, to }: Workflow.Context<typeof Order, "Ship">) =>
        payload === "" ? Effect.succeed(to.Shipped(payload)) : Effect.die("no address")
      return Order.implement({ Charge, Ship }, { rollback: Cause.hasDies })
    }
    yield* Effect.provide(Effect.andThen(start, Effect.sleep("1 second")), process(memory, order([Effect.never])))
    yield* Effect.provide(ending, process(memory, order([Effect.fail("sold out"), Effect.void])))
    assert.deepStrictEqual(log, ["o-1/0/undo/0"])
  }).pipe(passing)
)

it.effect("a failed attempt is undone before its retry, regardless of the workflow's `rollback` option", () =>
  Effect.gen(function* () {
    const log: Array<string> = []
    let count = 0
    const Charge = Order.task("Charge", ({ payload, to }) =>
      Effect.suspend(() => (++count < 3 ? Effect.fail("sold out" as const) : Effect.succeed(to.Ship(payload))))
    )
      .compensate({}, { unfinished: ({ run }) => void log.push(short(run.idempotencyKey)) })
      .retry({ times: 2, schedule: Schedule.spaced("1 hour") })
    const order = Order.implement({ Charge, Ship: ship }, { rollback: () => count === 2 })
    yield* Effect.provide(Effect.andThen(start, ending), process(new MemoryDatabase(), order))
    assert.deepStrictEqual(log, ["o-1/0/undo/0", "o-1/0/undo/2"])
  }).pipe(passing)
)

class Invoice extends Workflow.define("Invoice")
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
      .compensate({}, { unfinished: ({ run }) => void log.push(short(run.idempotencyKey)) })
      .timeout("1 hour")
      .retry({ times: 1 })
    const live = Layer.provide(
      Durable.layer(Invoice.implement({ Send })),
      Layer.sync(Durable.Journal, () => make())
    )
    yield* Effect.gen(function* () {
      yield* Durable.start(Invoice, undefined, { id: "i" })
      yield* Effect.sleep("90 minutes")
      assert.deepStrictEqual(log, ["i/0/undo/0"])
      yield* Durable.cancel(Invoice, "i")
      yield* Effect.exit(Durable.wait(Invoice, "i"))
      assert.deepStrictEqual(log, ["i/0/undo/0", "i/0/undo/2"])
    }).pipe(Effect.provide(live))
  }).pipe(passing)
)

class Purchase extends Workflow.define("Purchase")
  .failure(Schema.Union([CompensationFailed, Schema.Literal("declined")]))
  .state("Pay", Schema.Void, ["Return"])
  .state("Return", Schema.Void, ["Returned"])
  .exit("Returned", Schema.Void, { rollback: true })
  .start("Pay") {}

describe("tasks with several unsuccessful attempts", () => {
  /** A task whose first two attempts end with `end`, and whose third attempt succeeds. */
  const paying = (log: Array<string>, end: Effect.Effect<void, "declined">) => {
    let count = 0
    return Purchase.task("Pay", ({ to }) => {
      const nth = ++count
      log.push(`pay ${nth}`)
      return Effect.as(nth < 3 ? end : Effect.void, to.Return())
    }).compensate(
      {},
      {
        unfinished: ({ run, workKey }) => {
          // Each compensation must have its own idempotency key, or an external service would ignore the second.
          assert.notInclude(log, short(run.idempotencyKey))
          log.push(short(run.idempotencyKey), `undo ${short(workKey)}`)
        }
      }
    )
  }
  type Paying = ReturnType<typeof paying>
  type Implemented = Workflow.Workflow<typeof Purchase, CompensationFailed | "declined", never>
  const hourly = { times: 2, schedule: Schedule.spaced("1 hour") }
  const kept = { rollback: () => false }

  it.effect.each<[what: string, end: Effect.Effect<void, "declined">, around: (pay: Paying) => Paying, object]>([
    ["immediate retries", Effect.fail("declined"), (pay) => pay.retry({ times: 2 }), {}],
    ["hourly retries", Effect.fail("declined"), (pay) => pay.retry(hourly), {}],
    ["immediate retries with rollback turned off", Effect.fail("declined"), (pay) => pay.retry({ times: 2 }), kept],
    ["hourly retries with rollback turned off", Effect.fail("declined"), (pay) => pay.retry(hourly), kept],
    [
      "a guard that races three copies of the task",
      Effect.never,
      (pay) =>
        pay.guard((work) => Effect.raceAll([work, Effect.delay(work, "1 second"), Effect.delay(work, "2 seconds")])),
      {}
    ]
  ])(
    "each unsuccessful attempt is compensated under its own idempotency key (source of the attempts: %s)",
    ([, end, around, options]) =>
      Effect.gen(function* () {
        const journal = Layer.sync(Durable.Journal, () => make())
        const runs = [
          (purchase: Implemented) => purchase.run(undefined, { id: "p" }),
          (purchase: Implemented) =>
            Effect.provide(Purchase.run(undefined, { id: "p" }), Layer.provide(Durable.layer(purchase), journal))
        ]
        for (const run of runs) {
          const log: Array<string> = []
          const Return = Purchase.task("Return", ({ to }) => to.Returned())
          const purchase = Purchase.implement({ Pay: around(paying(log, end)), Return }, options)
          assert.strictEqual((yield* passing(run(purchase)))?._tag, "Returned")
          const undone = log
            .filter((line) => line.startsWith("undo"))
            .map((line) => line.replace(/p\/[0-9a-f]{8}/, "p"))
            .sort()
          assert.deepStrictEqual(undone, ["undo p/0", "undo p/0.2"])
        }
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
