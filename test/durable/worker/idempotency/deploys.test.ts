/** A deploy must never let new work inherit the idempotency key of other work, or give the same work a second key. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { assertBlocked, ends, Failure, minute, Office, options, Transfer } from "../office.ts"

class V1 extends Workflow.define("Order")
  .failure(Failure)
  .signal("Go")
  .state("Reserve", Schema.Void, ["Fee"])
  .state("Fee", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Reserve") {}

class V2 extends Workflow.define("Order", { version: 2 })
  .failure(Failure)
  .signal("Go")
  .state("Reserve", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Reserve") {}

const ship = (office: Office) => Effect.suspend(() => (office.failing.has("ship") ? Effect.fail("down") : Effect.void))

const first = (office: Office, fee: "task" | "wait" | "delay" = "task") =>
  Durable.layer(
    V1.implement({
      Reserve: V1.task("Reserve", ({ to }) => (fee === "delay" ? to.Fee.after("90 seconds") : to.Fee())).compensate({
        Fee: () => Effect.void
      }),
      Fee:
        fee === "wait"
          ? V1.wait("Fee", { Go: (c) => Effect.as(office.pay("fee", c), c.stay()) }).after("90 seconds", ({ to }) =>
              to.Pay()
            )
          : V1.task("Fee", (c) => Effect.as(office.pay("fee", c), c.to.Pay())),
      Pay: (c) => Effect.as(office.pay("seller", c), c.to.Ship()),
      Ship: ({ to }) => Effect.as(ship(office), to.Done())
    }),
    options
  )

const second = (office: Office) =>
  Durable.layer(
    V2.implement({
      Reserve: V2.task("Reserve", ({ to }) => to.Pay()).compensate({ Pay: () => Effect.void }),
      Pay: V2.task("Pay", (c) => Effect.as(office.pay("seller", c), c.to.Ship())).retry({
        times: 3,
        delay: "1 minute"
      }),
      Ship: ({ to }) => Effect.as(ship(office), to.Done())
    }),
    { ...options, migrations: [Durable.migrate(V1, V2, { states: { Fee: ({ to }) => to.Pay() } })] }
  )

const start = Durable.start(V1, undefined, { id: "o" })
const later = Effect.andThen(minute, Durable.get(V2, "o"))

describe("migrations that remove a state", () => {
  // It stays blocked until an operator chooses where it resumes.
  it.effect.each(ends)(
    "a run becomes `blocked` if a migration removes the state in which the run was interrupted (interrupted by: %s)",
    (end) =>
      Effect.gen(function* () {
        const office = new Office()
        office.hanging.add("fee")
        yield* office.process(first(office), start, end)
        assertBlocked(yield* office.process(second(office), later), /moved it to state 'Pay', but state 'Fee' may have/)
        const again = Effect.andThen(Durable.retry(V2, "o"), later)
        assertBlocked(yield* office.process(second(office), again), /moved it/)
        const chosen = Effect.andThen(Durable.retry(V2, "o", { from: { Pay: undefined } }), later)
        assert.strictEqual((yield* office.process(second(office), chosen)).status, "done")
        office.bank.check("fee", "seller")
      })
  )

  // The new state might repeat the removed state's side effect.
  it.effect("a retried run becomes `blocked` if a migration has removed the state in which the run failed", () =>
    Effect.gen(function* () {
      const office = new Office()
      office.failing.add("fee")
      yield* office.process(first(office), start)
      const run = yield* office.process(second(office), Effect.andThen(Durable.retry(V2, "o"), later))
      assertBlocked(run, /state 'Pay' is about to get a new idempotency key, but its work in step 1/)
      office.bank.check("fee")
    })
  )

  it.effect.each(["wait", "delay"] as const)(
    "migrating a waiting run duplicates no side effects, even after a crash (waiting in: %s)",
    (fee) =>
      Effect.gen(function* () {
        const office = new Office()
        office.failing.add("seller")
        const go = Effect.andThen(
          TestClock.adjust("1 second"),
          Durable.signal(V1, "o", { signal: "Go", payload: undefined })
        )
        yield* office.process(first(office, fee), Effect.andThen(start, fee === "wait" ? go : Effect.void))
        yield* office.process(second(office), Effect.void, "crash")
        assert.isTrue(office.paid.has("seller"))
        office.failing.clear()
        assert.strictEqual((yield* office.process(second(office), Effect.andThen(minute, later))).status, "done")
        office.bank.check("seller", ...(fee === "wait" ? ["fee"] : []))
      })
  )

  // The migration removes the state before that step, and the step must keep its idempotency key.
  it.effect("retrying a migrated run does not duplicate the side effect of a completed step", () =>
    Effect.gen(function* () {
      const office = new Office()
      office.failing.add("ship")
      yield* office.process(first(office), start)
      office.failing.clear()
      const run = yield* office.process(second(office), Effect.andThen(Durable.retry(V2, "o"), later))
      assert.strictEqual(run.status, "done")
      office.bank.check("fee", "seller")
    })
  )
})

class Payout extends Workflow.define("Payout")
  .failure(Failure)
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done", Schema.Void, { final: true })
  .start("Pay") {}

type Where = "durable" | "in memory"

const payout = (office: Office, where: Where, readAt: () => number, isItem = false) => {
  const input = () => ({ to: "seller", readAt: readAt() })
  const Pay = isItem
    ? Payout.forEach("Pay", () => ["seller"], Workflow.call(Transfer, input))
        .join(Join.all, ({ to }) => to.Done())
        .retry({ times: 1 })
    : Payout.task("Pay", Workflow.call(Transfer, input, { Sent: ({ to }) => to.Done() }))
  const transfer = where === "durable" ? Durable.layer(office.transfer(), options) : Workflow.layer(office.transfer())
  return Layer.provideMerge(Durable.layer(Payout.implement({ Pay }), options), transfer)
}

const paying = Durable.start(Payout, undefined, { id: "p" })
const paid = Effect.andThen(minute, Durable.get(Payout, "p"))

it.effect.each([
  ["in memory", "durable", /has begun in memory, and is durable now/],
  ["durable", "in memory", /has begun as a durable run, and is in memory now/]
] as const)(
  "a parent becomes `blocked` if a deploy changes whether its running child is durable (child started as: %s)",
  ([before, after, why]) =>
    Effect.gen(function* () {
      const office = new Office()
      const layer = (where: Where) => payout(office, where, () => 0)
      office.hanging.add("fee seller")
      yield* office.process(layer(before), paying)
      const woken = Effect.all([Durable.pause(Payout, "p"), minute, Effect.ignore(Durable.resume(Payout, "p"))])
      assertBlocked(
        yield* office.process(layer(after), Effect.andThen(before === "durable" ? woken : minute, paid)),
        why
      )
      const run = yield* office.process(layer(before), Effect.andThen(Durable.retry(Payout, "p"), paid))
      assert.strictEqual(run.status, "done")
      office.bank.check("fee seller", "seller")
    })
)

describe.each(ends)("restarts during a child workflow (cause: %s)", (end) => {
  it.effect.each(["durable", "in memory"] as const)(
    "a child does not repeat its side effects when a restarted parent computes a different input for it (kind of child: %s)",
    (where) =>
      Effect.gen(function* () {
        const office = new Office()
        let reads = 0
        const layer = () => payout(office, where, () => reads++)
        office.hanging.add("seller")
        yield* office.process(layer(), paying, end)
        assert.strictEqual((yield* office.process(layer(), paid)).status, where === "durable" ? "done" : "blocked")
        office.bank.check("fee seller", "seller")
      })
  )
})

// A run is blocked instead.
it.effect.each(["durable", "in memory"] as const)(
  "a child workflow does not repeat its side effects if a `forEach` retry changes the child's input (child's storage: %s)",
  (where) =>
    Effect.gen(function* () {
      const office = new Office()
      let reads = 0
      office.failing.add("seller")
      yield* office.process(
        payout(office, where, () => reads++, true),
        paying
      )
      assert.match(office.warnings.join(), /is blocked/)
      office.bank.check("fee seller")
    })
)

// The `.compensate` call comes before `.after` in the state's chain of methods.
describe("deploys that add or remove `.compensate`", () => {
  class Bill extends Workflow.define("Bill")
    .failure(Failure)
    .signal("Go")
    .state("Open", Schema.Void, ["Done"])
    .exit("Done")
    .start("Open") {}

  const billing = (office: Office, isDeadline: boolean) => {
    const wait = Bill.wait("Open", { Go: ({ to }) => to.Done() })
    const Open = isDeadline
      ? wait.after("5 seconds", (c) => Effect.as(office.pay("reminder", c), c.stay()))
      : wait
          .compensate({ Done: () => Effect.void })
          .after("5 seconds", (c) => Effect.as(office.pay("reminder", c), c.stay()))
    return Durable.layer(Bill.implement({ Open }), options)
  }
  const look = Effect.andThen(minute, Durable.get(Bill, "o"))
  const cases = [true, false].flatMap((isDeadline) => [true, false].map((isCutOff) => ({ isDeadline, isCutOff })))

  // With `isDeadline`, the deploy adds the compensation. With `isCutOff`, the crash interrupts the handler.
  it.effect.each(cases)(
    "a timer's handler does not repeat its side effect after a deploy adds or removes the state's compensation (kind of timer and crash: %o)",
    ({ isCutOff, isDeadline }) =>
      Effect.gen(function* () {
        const office = new Office()
        if (isCutOff) office.hanging.add("reminder")
        yield* office.process(billing(office, isDeadline), Durable.start(Bill, undefined, { id: "o" }), "crash")
        const go = Effect.andThen(Durable.signal(Bill, "o", { signal: "Go", payload: undefined }), look)
        let run = yield* office.process(billing(office, !isDeadline), go)
        if (isCutOff && isDeadline) {
          assertBlocked(run, /a deploy has moved or replaced it/)
          run = yield* office.process(billing(office, isDeadline), Effect.andThen(Durable.retry(Bill, "o"), look))
        }
        assert.strictEqual(run.status, "done")
        office.bank.check("reminder")
      })
  )
})
