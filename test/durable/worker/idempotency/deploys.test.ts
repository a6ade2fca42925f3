/** A deploy must never let new work inherit the idempotency key of other work, or give the same work a second key. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { assertBlocked, ends, Failure, minute, Office, options, Transfer } from "../office.ts"

class V1 extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Failure)
  .signal("Go")
  .state("Reserve", Schema.Void, ["Fee"])
  .state("Fee", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Reserve") {}

class V2 extends Workflow.durable("Order", { version: 2, timeout: Infinity })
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
      Reserve: V1.task("Reserve", ({ to }) => (fee === "delay" ? to.Fee.after("90 seconds") : to.Fee())).undo(
        () => Effect.void,
        { grace: 0 }
      ),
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
      Reserve: V2.task("Reserve", ({ to }) => to.Pay()).undo(() => Effect.void, { grace: 0 }),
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
      assertBlocked(run, /moved it to state 'Pay', but state 'Fee' may have/)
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

class Payout extends Workflow.durable("Payout", { timeout: Infinity })
  .failure(Failure)
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done", Schema.Void, { final: true })
  .start("Pay") {}

const payout = (office: Office, readAt: () => number) => {
  const input = () => ({ to: "seller", readAt: readAt() })
  const Pay = Payout.task("Pay", Workflow.call(Transfer, input, { Sent: ({ to }) => to.Done() }))
  const transfer = Durable.layer(office.transfer(), options)
  return Layer.provideMerge(Durable.layer(Payout.implement({ Pay }), options), transfer)
}

const paying = Durable.start(Payout, undefined, { id: "p" })
const paid = Effect.andThen(minute, Durable.get(Payout, "p"))

describe.each(ends)("restarts during a child workflow (cause: %s)", (end) => {
  it.effect("a child does not repeat its side effects when a restarted parent computes a different input for it ", () =>
    Effect.gen(function* () {
      const office = new Office()
      let reads = 0
      const layer = () => payout(office, () => reads++)
      office.hanging.add("seller")
      yield* office.process(layer(), paying, end)
      assert.strictEqual((yield* office.process(layer(), paid)).status, "done")
      office.bank.check("fee seller", "seller")
    })
  )
})

// The `.undo` call comes before `.after` in the state's chain of methods.
describe("deploys that add or remove `.undo`", () => {
  class Bill extends Workflow.durable("Bill", { timeout: Infinity })
    .failure(Failure)
    .signal("Go")
    .state("Open", Schema.Void, ["Done"])
    .exit("Done")
    .start("Open") {}

  const billing = (office: Office, isDeadline: boolean) => {
    const wait = Bill.wait("Open", { Go: ({ to }) => to.Done() })
    const Open = isDeadline
      ? wait.after("5 seconds", (c) => Effect.as(office.pay("reminder", c), c.to.Done()))
      : wait
          .undo(() => Effect.void, { grace: 0 })
          .after("5 seconds", (c) => Effect.as(office.pay("reminder", c), c.to.Done()))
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
        const go = Effect.andThen(Effect.ignore(Durable.signal(Bill, "o", { signal: "Go" })), look)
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
