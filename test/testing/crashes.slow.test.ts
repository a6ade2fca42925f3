/** Tests `Testing.crashes`, which reruns a workflow with a crash at every possible point and reports the results. */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Console, Context, Duration, Effect, Layer, Logger, Redacted, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import { order } from "../../examples/durable-orders/order.ts"
import { Suppliers, Unavailable } from "../../examples/durable-orders/suppliers.ts"
import { Neighbours, Refused } from "../../examples/onboarding/neighbours.ts"
import { onboarding } from "../../examples/onboarding/onboarding.ts"
import { breaker, Carriers, parcel } from "../support/tracking.ts"

class Bank extends Context.Service<
  Bank,
  {
    charge(cents: number, key?: string): Effect.Effect<void>
    readonly charged: Effect.Effect<number>
  }
>()("Bank") {}

/** Charges only once per idempotency key, but charges every time if no key is given. */
const bank = Layer.sync(Bank, () => {
  const charges = new Map<unknown, number>()
  return {
    charge: (cents, key) => Effect.sync(() => void charges.set(key ?? Symbol(), cents)),
    charged: Effect.sync(() => [...charges.values()].reduce((sum, cents) => sum + cents, 0))
  }
})
const effects = Bank.use((_) => _.charged)

class Purchase extends Workflow.durable("Purchase", { timeout: Infinity })
  .state("Charge", Schema.Int, ["Ship"])
  .state("Ship", Schema.Int, ["Shipped"])
  .exit("Shipped", Schema.Int)
  .start("Charge") {}

const Ship = Purchase.task("Ship", ({ payload, to }) => to.Shipped.after("1 day", payload))

const safe = Purchase.implement({
  *Charge({ payload, run, to }) {
    yield* Bank.use((_) => _.charge(payload, run.idempotencyKey))
    return to.Ship(payload)
  },
  Ship
})

const unsafe = Purchase.implement({
  *Charge({ payload, to }) {
    yield* Bank.use((_) => _.charge(payload))
    yield* Effect.sleep("1 second")
    return to.Ship(payload)
  },
  Ship
})

describe("`Testing.crashes`", () => {
  it.effect(
    "the report lists crashes before writes, after writes and during steps, with the steps that were repeated",
    () =>
      Effect.gen(function* () {
        const report = yield* Testing.crashes(safe, 1200, { world: bank, effects })
        expect(report).toMatchObject({
          run: { status: "done", outcome: { _tag: "Shipped", payload: 1200 } },
          effects: 1200
        })
        const charging = { workflow: "Purchase", state: "Charge", key: "test/0" }
        const shipping = { workflow: "Purchase", state: "Ship", key: "test/1" }
        const [first, ...rest] = report.crashes
        expect(first).toMatchObject({ state: "Charge", moment: "before writing", isSame: true, repeated: [charging] })
        expect(rest).toContainEqual(expect.objectContaining({ state: "Ship", moment: "after writing", repeated: [] }))
        expect(rest).toContainEqual(expect.objectContaining({ moment: "before writing", repeated: [shipping] }))
        expect(rest).toContainEqual(expect.objectContaining({ moment: "at work", repeated: [charging] }))
        Testing.assertSurvives(report)
      })
  )

  it.effect("`assertSurvives` reports which crashes caused a double charge", () =>
    Effect.gen(function* () {
      const report = yield* Testing.crashes(unsafe, 1200, { world: bank, effects })
      const twice = "step 'Charge' (test/0) ran twice. Result: done at 'Shipped' with 1200, effects: 2400"
      expect(() => Testing.assertSurvives(report)).toThrow(
        new RegExp(
          [
            "^\\d+ of \\d+ crashes changed the result of the run:",
            `  In state 'Charge', crash before the result was written: ${twice}`,
            `  In state 'Charge', crash during the work: ${twice}`,
            "  Without a crash: done at 'Shipped' with 1200, effects: 1200$"
          ]
            .join("\n")
            .replaceAll(/[()]/g, "\\$&")
        )
      )
    })
  )

  // The `effects` option, which tracks side effects, is left out.
  it.effect("the report flags a crash that changes a run's outcome when the test does not track side effects", () =>
    Effect.gen(function* () {
      let charged = 0
      const report = yield* Testing.crashes(safe, 1200, {
        stubs: { Charge: ({ payload, to }) => Effect.sync(() => to.Ship(++charged % 2 === 0 ? 0 : payload)) }
      })
      expect(report.crashes.some(({ isSame }) => !isSame)).toBe(true)
    }).pipe(Effect.provide(bank))
  )

  // The `process` option puts the child in the same simulated process as its parent.
  it.effect("a child workflow's side effect happens once even if the child crashes together with its parent", () =>
    Effect.gen(function* () {
      class Sale extends Workflow.durable("Sale", { timeout: Infinity })
        .state("Buy", Schema.Int, ["Sold"])
        .exit("Sold", Schema.Int)
        .start("Buy") {}
      const sale = Sale.implement({
        Buy: Workflow.call(Purchase, ({ payload }) => payload, { Shipped: ({ result, to }) => to.Sold(result) })
      })
      const report = yield* Testing.crashes(sale, 1200, { world: bank, process: Durable.layer(safe), effects })
      expect(report).toMatchObject({
        run: { status: "done", outcome: { _tag: "Sold", payload: 1200 } },
        effects: 1200
      })
      Testing.assertSurvives(report)
    })
  )
})

/** The requests that external services have accepted and that have not been withdrawn, by idempotency key. */
class Books extends Context.Service<Books, Set<string>>()("Books") {}

const suppliers = Layer.effect(
  Suppliers,
  Effect.map(Books, (books) => {
    let isAway = true
    return {
      request: (kind, key) =>
        Effect.suspend(() => {
          if (isAway) {
            isAway = false
            return Effect.fail(new Unavailable({ reason: "closed" }))
          }
          books.add(`${kind} ${key}`)
          return Effect.void
        }),
      withdraw: (kind, key) => Effect.sync(() => void books.delete(`${kind} ${key}`))
    }
  })
).pipe(Layer.provideMerge(Layer.sync(Books, () => new Set<string>())))

/**
 * The external services of the onboarding example, which record what they create by idempotency key. The forum refuses
 * unless `forum` is set.
 */
const neighbours = (forum: boolean) =>
  Layer.effect(
    Neighbours,
    Effect.map(Books, (books) => ({
      make: (neighbour, key) =>
        neighbour === "forum" && !forum
          ? Effect.fail(new Refused({ message: "the name is taken" }))
          : Effect.sync(() => void books.add(`${neighbour} ${key}`)),
      remove: (neighbour, key) => Effect.sync(() => void books.delete(`${neighbour} ${key}`))
    }))
  ).pipe(Layer.provideMerge(Layer.sync(Books, () => new Set<string>())))

describe("crash tests of the examples", () => {
  const lamp = { item: "a lamp", price: "40 euros" }
  const open = Books.use((books) => Effect.sync(() => [...books]))

  it.effect("an approved order is reserved, charged and shipped exactly once, no matter when the process crashes", () =>
    Effect.gen(function* () {
      const report = yield* Testing.crashes(order, lamp, {
        signals: [{ at: "1 day", signal: "Approval", payload: { by: "Ada" } }],
        world: suppliers,
        effects: open
      })
      expect(report.effects).toEqual(["reservations test/0", "charges test/1", "parcels test/3"])
      Testing.assertSurvives(report)
    })
  )

  it.effect("an order that nobody approves is fully compensated, no matter when the process crashes", () =>
    Effect.gen(function* () {
      const report = yield* Testing.crashes(order, lamp, { world: suppliers, effects: open })
      expect(report).toMatchObject({ run: { status: "undone", state: "Cancelled" }, effects: [] })
      Testing.assertSurvives(report)
    })
  )

  it.effect.each([
    {
      what: "every service accepts, so each account is created once",
      forum: true,
      state: "Opened",
      made: ["mails test/1", "billing test", "forum test"]
    },
    {
      what: "the forum refuses, so the billing account is removed",
      forum: false,
      state: "Refused",
      made: ["mails test/1"]
    }
  ])(
    "the onboarding example leaves no duplicate or unwanted accounts, no matter when the process crashes (services' responses: $what)",
    ({ forum, made, state }) =>
      Effect.gen(function* () {
        const report = yield* Testing.crashes(
          onboarding,
          { name: "Ada", email: "ada@example.org" },
          {
            // Stub this state, because it would otherwise generate a random token.
            stubs: { Register: ({ to }) => to.Write({ token: Redacted.make("t"), mails: 0 }) },
            signals: [{ at: "5 hours", signal: "Confirm", payload: { token: "t" } }],
            world: neighbours(forum),
            effects: open
          }
        )
        expect(report).toMatchObject({ run: { status: "done", state }, effects: made })
        Testing.assertSurvives(report)
      })
  )

  it.effect(
    "the parcel tracking example, which polls for over a day, ends as delivered no matter when the process crashes",
    () =>
      Effect.gen(function* () {
        const carriers = Layer.succeed(Carriers)({
          locate: () =>
            Effect.map(Clock.currentTimeMillis, (now) =>
              now < Duration.toMillis("25 hours") ? "on its way" : "delivered"
            )
        })
        const report = yield* Testing.crashes(
          parcel,
          { number: "H-1", carrier: "Heron", daysLeft: 3 },
          { world: Layer.merge(carriers, breaker) }
        )
        expect(report.run).toMatchObject({ status: "done", state: "Delivered" })
        Testing.assertSurvives(report)
      })
  )
})

describe("logging in `Testing.crashes`", () => {
  class Note extends Workflow.durable("Note", { timeout: Infinity })
    .state("Write", Schema.Int, ["Done"])
    .exit("Done")
    .start("Write") {}

  /** The step logs two lines, and a third if a crash has restarted it. */
  const crashes = Effect.suspend(() => {
    let starts = 0
    const note = Note.implement({
      *Write({ to }) {
        if (++starts > 1) yield* Effect.logWarning("written twice")
        yield* Effect.logInfo("writing")
        yield* Effect.logWarning("little ink")
        return to.Done()
      }
    })
    return Testing.crashes(note, 1, {
      reset: () => {
        starts = 0
      }
    })
  })

  // A warning is new if only the crashed runs logged it.
  it.effect(
    "the console shows the log of the run without a crash, plus one copy of each warning that crashes cause",
    () =>
      Effect.gen(function* () {
        const lines: Array<unknown> = []
        const log = (_prefix: string, message: unknown) => void lines.push(message)
        yield* Effect.provideService(crashes, Console.Console, { ...console, log })
        expect(lines).toEqual(["writing", "little ink", "written twice"])
      })
  )

  it.effect("a logger that the test provides receives the log lines of every run", () =>
    Effect.gen(function* () {
      const lines: Array<string> = []
      const report = yield* Effect.provide(
        crashes,
        Logger.layer([Logger.make(({ message }) => lines.push(String(message)))])
      )
      expect(lines.filter((line) => line === "writing").length).toBeGreaterThan(report.crashes.length)
    })
  )
})
