/** A retry must never repeat a child's final steps under new idempotency keys. */
import { assert, describe, it } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Logger, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { everywhere, keepUp, passing } from "../../../support/processes.ts"
import { memoryJournal, sqliteJournal } from "../../kinds.ts"

const define = <const Name extends string>(name: Name) =>
  Workflow.define(name).failure(Schema.Union([CompensationFailed, Schema.String]))

/**
 * How the child behaves: it fails before its final state; or it fails, hangs or succeeds after that state; or it goes
 * to a final exit.
 */
const Way = Schema.Literals(["early", "fails", "hangs", "succeeds", "exits"])

class Charge extends define("Charge")
  .state("Send", Way, ["Mail", "Paid"])
  .state("Mail", Way, ["Mailed"], { final: true })
  .exit("Paid", Schema.Void, { final: true })
  .exit("Mailed")
  .start("Send") {}

class Middle extends define("Middle").state("Pay", Way, ["Done"]).exit("Done").start("Pay") {}

class Order extends define("Order")
  .state("Choose", Schema.Tuple([Schema.Literals(["call", "nested", "join", "branch", "ship"]), Way]), [
    "Call",
    "Nested",
    "Join",
    "Branch",
    "Pay"
  ])
  .state("Call", Way, ["Done"])
  .state("Nested", Way, ["Done"])
  .state("Join", Way, ["Done"])
  .state("Branch", Way, ["Done"])
  .state("Pay", Way, ["Ship"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done", Schema.String)
  .start("Choose") {}

const setUp = () => {
  const keys = new Set<string>()
  const down = Effect.fail("down")
  const charge = Charge.implement({
    Send: Charge.task("Send", ({ payload, run, to }) => {
      keys.add(run.idempotencyKey)
      return payload === "early" ? down : Effect.succeed(payload === "exits" ? to.Paid() : to.Mail(payload))
    }),
    Mail: Charge.task("Mail", ({ payload, to }) =>
      Effect.as(payload === "fails" ? down : Effect.sleep(payload === "hangs" ? "1 day" : 0), to.Mailed())
    ).compensate({ Mailed: () => Effect.void })
  })
  const middle = Middle.implement({
    Pay: Workflow.call(Charge, ({ payload }) => payload, { Paid: ({ to }) => to.Done(), Mailed: ({ to }) => to.Done() })
  })
  const order = Order.implement({
    Choose: Order.task(
      "Choose",
      ({ payload: [place, way], to }) =>
        ({ call: to.Call(way), nested: to.Nested(way), join: to.Join(way), branch: to.Branch(way), ship: to.Pay(way) })[
          place
        ]
    ).compensate({ Pay: () => Effect.void }),
    Call: Order.task(
      "Call",
      Workflow.call(Charge, ({ payload }) => payload, {
        Paid: ({ to }) => to.Done("paid"),
        Mailed: ({ to }) => to.Done("paid")
      })
    )
      .timeout("1 hour")
      .retry({ times: 1 })
      .catchTag("StateTimeout", ({ to }) => to.Done("late")),
    Nested: Order.task(
      "Nested",
      Workflow.call(Middle, ({ payload }) => payload, { Done: ({ to }) => to.Done("paid") })
    )
      .timeout("1 hour")
      .retry({ times: 1 })
      .catchTag("StateTimeout", ({ to }) => to.Done("late")),
    Join: Order.split("Join", {
      pay: Workflow.call(Charge, ({ payload }) => payload),
      other: () => Effect.delay(down, "1 hour")
    })
      .join(Join.all, ({ to }) => to.Done("paid"))
      .retry({ times: 1 }),
    Branch: Order.split("Branch", { pay: Workflow.call(Charge, ({ payload }) => payload) })
      .join(Join.all, ({ to }) => to.Done("paid"))
      .retry({ times: 1 }),
    Pay: Workflow.call(Charge, ({ payload }) => payload, {
      Paid: ({ to }) => to.Ship(),
      Mailed: ({ to }) => to.Ship()
    }),
    Ship: ({ to }) => Effect.as(down, to.Done("shipped"))
  })
  return {
    keys,
    inMemory: Workflow.layer(order).pipe(
      Layer.provide(Workflow.layer(middle)),
      Layer.provide(Workflow.layer(charge)),
      Layer.provideMerge(quiet)
    ),
    durable: Durable.layer(order).pipe(Layer.provide(Durable.layer(middle)), Layer.provide(Durable.layer(charge)))
  }
}

const quiet = Logger.layer([])

const over = (journal: Durable.Journal) => Layer.merge(Layer.succeed(Durable.Journal, journal), quiet)

const textOf = (exit: Exit.Exit<{ readonly payload: string }, unknown> | undefined) =>
  exit && (Exit.isSuccess(exit) ? exit.value.payload : Cause.pretty(exit.cause))

const rejection = /has final steps, which a new run would execute again/

// The child takes a payment and then reaches a state or exit marked `final`, which makes the payment permanent.
describe.each([
  ["call", "early", 1, /down/],
  ["call", "fails", 1, rejection],
  ["call", "hangs", 1, /^late$/],
  ["nested", "early", 1, /down/],
  ["nested", "fails", 1, rejection],
  ["nested", "hangs", 1, /^late$/],
  ["join", "succeeds", 1, rejection],
  ["join", "exits", 1, /down/],
  ["branch", "fails", 1, rejection]
] as const)(
  "children with work marked `final` (parent's step: %s, child's outcome: %s)",
  (place, way, charges, end) => {
    // The child's work must not be repeated under a new idempotency key.
    // The step's retry policy triggers the retry.
    it.effect("retrying a non-durable parent's step does not repeat the child's side effect", () =>
      Effect.gen(function* () {
        const { inMemory, keys } = setUp()
        const exit = yield* Order.run([place, way]).pipe(Effect.exit, Effect.provide(inMemory), passing)
        assert.match(textOf(exit)!, end)
        assert.strictEqual(keys.size, charges)
      })
    )

    // The child's work must not be repeated under a new idempotency key.
    // The step's retry policy triggers the retry.
    it.effect.each([false, true])(
      "retrying a durable parent's step does not repeat the child's side effect (with crashes: %s)",
      (hasCrashes) =>
        Effect.gen(function* () {
          const [{ durable, keys }, memory] = [setUp(), new MemoryDatabase()]
          const exit = yield* Effect.gen(function* () {
            yield* keepUp(memory, durable, undefined, everywhere([hasCrashes]))
            yield* Durable.start(Order, [place, way], { id: "o" })
            yield* Effect.sleep("10 days")
            return yield* Effect.exit(Durable.wait(Order, "o"))
          }).pipe(Effect.provide(Layer.provideMerge(Durable.client(Order), over(make(memory)))), passing)
          assert.match(textOf(exit)!, end)
          assert.strictEqual(keys.size, charges)
        })
    )
  }
)

it.effect.each([
  ["ship", "exits", false],
  ["ship", "succeeds", false],
  ["ship", "fails", false],
  ["ship", "hangs", true],
  ["nested", "hangs", true],
  ["join", "succeeds", true]
] as const)(
  "an operator cannot retry a parent if that would repeat a child's work that is marked `final` (parent's step: %s, child's outcome: %s)",
  ([place, way, cancels]) =>
    Effect.gen(function* () {
      const [{ durable, keys }, memory] = [setUp(), new MemoryDatabase()]
      const error = yield* Effect.gen(function* () {
        yield* keepUp(memory, durable, undefined, everywhere())
        yield* Durable.start(Order, [place, way], { id: "o" })
        yield* Effect.sleep("30 minutes")
        if (cancels) yield* Durable.cancel(Order, "o")
        yield* Effect.sleep("10 days")
        return yield* Effect.flip(Durable.retry(Order, "o"))
      }).pipe(Effect.provide(Layer.provideMerge(Durable.client(Order), over(make(memory)))), passing)
      assert.match(error!.message, /would repeat the final steps .* Use `from` .* or `visit: \d`/)
      assert.strictEqual(keys.size, 1)
    })
)

// The child has ended at an exit marked `final`, so its work cannot be compensated.
// The operator rewinds the parent with the `visit` option of `retry`.
it.live.each([
  ["memory", memoryJournal],
  ["SQLite", sqliteJournal]
] as const)(
  "retrying a parent repeats a child's irreversible work only if the operator passes the `visit` option (journal: %s)",
  ([, kind]) =>
    Effect.gen(function* () {
      const { durable, keys } = setUp()
      const journal = yield* yield* kind
      const ended = Effect.exit(Durable.wait(Order, "o"))
      yield* Effect.gen(function* () {
        yield* Effect.exit(Order.run(["ship", "exits"], { id: "o" }))
        assert.strictEqual((yield* Effect.flip(Durable.retry(Order, "o")))._tag, "RunNotReady")
        yield* Effect.andThen(Durable.retry(Order, "o", { from: { Ship: undefined } }), ended)
        yield* Effect.andThen(Durable.retry(Order, "o"), ended)
        assert.strictEqual(keys.size, 1)
        yield* Effect.andThen(Durable.retry(Order, "o", { visit: 0 }), ended)
        assert.strictEqual(keys.size, 2)
      }).pipe(Effect.provide(Layer.provide(durable, over(journal))))
    })
)
