/** Tests states that handle signals (`.on`) and timers (`.after`) while their main handler is running. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Schedule, Schema } from "effect"
import { TestClock } from "effect/testing"
import { NotWaiting, Workflow } from "sluice"
import type { Stay } from "sluice/types"
import { Boom, ended } from "../../../support/runs.ts"

class Order extends Workflow.define("Order")
  .signal("Cancel", Schema.String, { reply: Schema.String })
  .signal("Move", Schema.String)
  .signal("Skip", Schema.Void, { early: "drop" })
  .signal("Ask", Schema.Int, { reply: Schema.Int, early: "keep" })
  .store({ address: Schema.String })
  .failure(Schema.Unknown)
  .state("Charge", Schema.String, ["Pack"])
  .state("Pack", Schema.String, ["Sent"])
  .exit("Sent", Schema.String)
  .exit("Cancelled", Schema.String)
  .fallback(["Cancelled"])
  .start("Charge") {}

/** Builds an order workflow that takes an hour for each step, and logs what happens. */
const make = () => {
  const log: Array<string> = []
  const record = (text: string) => Effect.sync(() => void log.push(text))
  const work = (name: string) =>
    Effect.onInterrupt(Effect.andThen(record(`${name} begins`), Effect.sleep("1 hour")), () =>
      record(`${name} is interrupted`)
    )
  const Charge = Order.task("Charge", ({ payload, to }) => Effect.as(work("charge"), to.Pack(payload))).undo(
    ({ result, run }) => record(result ? "refund" : `void ${run.workKey}`),
    { grace: 0 }
  )
  const Pack = ({ payload, store, to }: Workflow.Context<typeof Order, "Pack">) =>
    Effect.gen(function* () {
      yield* work("pack")
      return to.Sent(yield* Effect.orDie(Effect.orElseSucceed(store.get("address"), () => payload)))
    })
  const order = Order.implement(
    { Charge, Pack },
    {
      policy: (step) =>
        step.on({
          Cancel: ({ run, signal, state, to }) =>
            Effect.as(
              record(`cancel ${state} ${run.idempotencyKey}`),
              to.Cancelled(signal).reply(`cancelled at ${state}`)
            ),
          Move: ({ signal, stay, store }) => Effect.as(store.set("address", signal), stay()),
          Ask: ({ signal, stay }) => Effect.delay(Effect.succeed(stay(signal + 1)), "1 minute")
        })
    }
  )
  return { log, order }
}

describe("handling signals with `.on`", () => {
  it.effect("a running step is interrupted and compensated when a signal handler returns a transition", () =>
    Effect.gen(function* () {
      const { log, order } = make()
      const run = yield* order.fork("book", { id: "o" })
      yield* TestClock.adjust("10 minutes")
      const reply = yield* run.signal("Cancel", "too late")
      assert.strictEqual(reply, "cancelled at Charge")
      const [origin] = /o\/[0-9a-z]{8}/.exec(log[1]!)!
      assert.deepStrictEqual(log, [
        "charge begins",
        `cancel Charge ${origin}/signal/0`,
        "charge is interrupted",
        `void ${origin}/0`
      ])
      assert.deepStrictEqual(yield* Fiber.join(run.fiber), { _tag: "Cancelled", payload: "too late" })
    })
  )

  it.effect("a signal handler that returns `stay()` does not interrupt or restart the running step", () =>
    Effect.gen(function* () {
      const { log, order } = make()
      const run = yield* order.fork("book")
      yield* TestClock.adjust("10 minutes")
      yield* run.signal("Move", "Rome")
      const asked = yield* Effect.forkChild(run.signal("Ask", 1))
      yield* TestClock.adjust("110 minutes")
      assert.strictEqual(yield* Fiber.join(asked), 2)
      assert.deepStrictEqual<unknown>(ended(run.fiber), Exit.succeed({ _tag: "Sent", payload: "Rome" }))
      assert.deepStrictEqual(log, ["charge begins", "pack begins"])
    })
  )

  it.effect("a run stays in its state until a signal handler has finished", () =>
    Effect.gen(function* () {
      const { order } = make()
      const run = yield* order.fork("book")
      yield* TestClock.adjust("59.5 minutes")
      const asked = yield* Effect.forkChild(run.signal("Ask", 1))
      yield* TestClock.adjust("45 seconds")
      assert.strictEqual(yield* run.state, "Charge")
      yield* TestClock.adjust("15 seconds")
      assert.strictEqual(yield* Fiber.join(asked), 2)
      assert.strictEqual(yield* run.state, "Pack")
    })
  )

  it.effect("the first state replies to signals sent right after the run starts", () =>
    Effect.gen(function* () {
      const { log, order } = make()
      const run = yield* order.fork("book")
      const asked = yield* Effect.forkChild(run.signal("Ask", 1))
      const cancelled = yield* Effect.forkChild(run.signal("Cancel", "no"))
      yield* TestClock.adjust("1 minute")
      assert.strictEqual(yield* Fiber.join(asked), 2)
      assert.strictEqual(yield* Fiber.join(cancelled), "cancelled at Charge")
      assert.include(log.join(), "cancel Charge")
    })
  )

  it.effect("a signal handler's failure is caught by the state's `catch` policy without being retried", () =>
    Effect.gen(function* () {
      const tries: Array<number> = []
      const Pack = ({ payload, to }: Workflow.Context<typeof Order, "Pack">) => to.Sent(payload)
      const failing = Order.task("Charge", ({ attempt, payload, to }) => {
        tries.push(attempt)
        return Effect.delay(Effect.succeed(to.Pack(payload)), "1 hour")
      }).on({ Cancel: () => Effect.fail(new Boom({ id: "cancel" })) })
      const run = yield* Order.implement(
        { Charge: failing.retry({ times: 2 }).catch(({ to }) => to.Pack("caught")), Pack },
        {
          policy: (step) => step.catch(({ to }) => to.Cancelled("shared"))
        }
      ).fork("book")
      yield* TestClock.adjust("1 minute")
      const refused = yield* Effect.flip(run.signal("Cancel", ""))
      assert.instanceOf(refused, NotWaiting)
      assert.deepStrictEqual(yield* Fiber.join(run.fiber), { _tag: "Sent", payload: "caught" })
      assert.deepStrictEqual(tries, [1])
    })
  )

  it.effect(
    "a workflow-wide `catch` handles a signal handler's failure while the run is waiting to take a delayed transition",
    () =>
      Effect.gen(function* () {
        const Charge = ({ payload, to }: Workflow.Context<typeof Order, "Charge">) => to.Pack.after("1 hour", payload)
        const Pack = ({ payload, to }: Workflow.Context<typeof Order, "Pack">) => to.Sent(payload)
        const run = yield* Order.implement(
          { Charge, Pack },
          {
            policy: (step) =>
              step
                .on({ Move: ({ signal }) => Effect.fail(new Boom({ id: signal })) })
                .catch(({ attempt, state, to }) => to.Cancelled(`${state} ${attempt}`))
          }
        ).fork("book")
        yield* TestClock.adjust("1 minute")
        yield* run.signal("Move", "Rome")
        assert.deepStrictEqual(yield* Fiber.join(run.fiber), { _tag: "Cancelled", payload: "Pack 1" })
      })
  )

  it.effect("signals are handled between retry attempts and while a delayed transition is pending", () =>
    Effect.gen(function* () {
      const flaky = Order.implement(
        {
          Charge: Order.task("Charge", ({ attempt, payload, to }) =>
            attempt < 3 ? Effect.fail(new Boom({ id: "busy" })) : to.Pack.after("1 day", payload)
          ).retry(Schedule.spaced("1 hour")),
          Pack: ({ payload, to }) => to.Sent(payload)
        },
        {
          policy: (step) =>
            step
              .on({
                Cancel: ({ signal, state, to }) => to.Cancelled(signal).reply(state),
                Ask: ({ signal, stay }) => stay(signal)
              })
              .catch(({ to }) => to.Cancelled("failed"))
        }
      )
      const first = yield* flaky.fork("book")
      yield* TestClock.adjust("30 minutes")
      assert.strictEqual(yield* first.signal("Cancel", "1"), "Charge")
      const second = yield* flaky.fork("book")
      yield* TestClock.adjust("3 hours")
      assert.strictEqual((yield* second.snapshot).state, "Pack")
      assert.strictEqual(yield* second.signal("Ask", 7), 7)
      assert.strictEqual(yield* second.signal("Cancel", "2"), "Pack")
      const third = yield* flaky.fork("book")
      yield* TestClock.adjust("26 hours")
      assert.deepStrictEqual<unknown>(ended(third.fiber), Exit.succeed({ _tag: "Sent", payload: "book" }))
    })
  )
})

describe("signals that cannot be handled immediately", () => {
  it.effect("the `early` option decides whether an unhandled signal is dropped or queued", () =>
    Effect.gen(function* () {
      const heard: Array<string> = []
      const hearing = Order.implement(
        {
          Charge: ({ payload, to }) => Effect.delay(Effect.succeed(to.Pack(payload)), "1 hour"),
          Pack: Order.wait("Pack", {
            Skip: ({ stay }) => Effect.sync(() => [stay(), heard.push("skip")][0] as Stay),
            Move: ({ signal, stay }) => Effect.sync(() => [stay(), heard.push(signal)][0] as Stay),
            Ask: ({ signal, to }) => to.Sent("asked").reply(signal)
          })
        },
        { policy: (step) => step.catch(({ to }) => to.Cancelled("")) }
      )
      const run = yield* hearing.fork("book")
      yield* run.signal("Skip")
      yield* run.signal("Move", "Rome")
      const asked = yield* Effect.forkChild(run.signal("Ask", 3))
      assert.instanceOf(yield* Effect.flip(run.signal("Cancel", "")), NotWaiting)
      yield* TestClock.adjust("1 hour")
      assert.deepStrictEqual(heard, ["Rome"])
      assert.strictEqual(yield* Fiber.join(asked), 3)
    })
  )

  // The waiting state re-enters itself after each signal.
  it.effect("a looping state replies in order to signals that are sent concurrently", () =>
    Effect.gen(function* () {
      class Counter extends Workflow.define("Counter")
        .signal("Add", Schema.Int, { reply: Schema.Int })
        .state("Count", Schema.Int, ["Count", "Done"])
        .exit("Done", Schema.Int)
        .start("Count") {}
      const counter = Counter.implement({
        Count: Counter.wait("Count", {
          Add: ({ payload, signal, to }) => {
            const sum = payload + signal
            return Effect.delay(Effect.succeed((sum < 30 ? to.Count(sum) : to.Done(sum)).reply(sum)), 5)
          }
        })
      })
      const run = yield* counter.fork(0)
      const five = Effect.forEach([1, 1, 1, 1, 1], () => run.signal("Add", 1), { concurrency: "unbounded" })
      const all = yield* Effect.forkChild(Effect.replicateEffect(five, 6))
      yield* TestClock.adjust("1 second")
      const sums = (yield* Fiber.join(all)).flat()
      assert.deepStrictEqual(
        sums,
        Array.from({ length: 30 }, (_, i) => i + 1)
      )
    })
  )
})

describe("`.after` timers on a state", () => {
  class Job extends Workflow.define("Job")
    .signal("Approval", Schema.Void)
    .state("Pack", Schema.Void, ["Approve", "Escalated"])
    .state("Approve", Schema.Void, ["Done", "Escalated"])
    .exit("Done")
    .exit("Escalated", Schema.String)
    .start("Pack") {}

  it.effect("a repeating timer gets a new idempotency key each time it fires", () =>
    Effect.gen(function* () {
      const reminders: Array<readonly [string, string]> = []
      const remind = (who: string, key: string) =>
        Effect.sync(() => void reminders.push([who, key.replace(/^.*\/(\d+\/after)/, "$1")]))
      const job = Job.implement({
        Pack: Job.task("Pack", ({ to }) => Effect.delay(Effect.succeed(to.Approve()), "36 hours"))
          .remind("nudge", "1 day", ({ run, stay }) => Effect.as(remind("packer", run.idempotencyKey), stay()))
          .after("3 days", ({ to }) => to.Escalated("Pack")),
        Approve: Job.wait("Approve", { Approval: ({ to }) => to.Done() })
          .remind("nudge", "1 day", ({ run, stay }) =>
            Effect.as(remind("boss", run.idempotencyKey), stay.after("1 day"))
          )
          .after("3.5 days", ({ to }) => to.Escalated("Approve"))
      })
      const run = yield* job.fork()
      yield* TestClock.adjust("10 days")
      assert.deepStrictEqual(yield* Fiber.join(run.fiber), { _tag: "Escalated", payload: "Approve" })
      assert.deepStrictEqual(
        reminders.map(([who]) => who),
        ["packer", "boss", "boss", "boss"]
      )
      assert.strictEqual(new Set(reminders.map(([, key]) => key)).size, 4)
    })
  )

  it.effect("a timer handler that returns a transition ends the running step", () =>
    Effect.gen(function* () {
      const job = Job.implement({
        Pack: Job.task("Pack", ({ to }) => Effect.delay(Effect.succeed(to.Approve()), "36 hours")).after(
          "1 day",
          ({ to }) => to.Escalated("Pack")
        ),
        Approve: ({ to }) => [to.Done(), to.Escalated("")][0]!
      })
      const run = yield* job.fork()
      yield* TestClock.adjust("1 day")
      assert.deepStrictEqual<unknown>(ended(run.fiber), Exit.succeed({ _tag: "Escalated", payload: "Pack" }))
    })
  )
})

describe("timers on a waiting state", () => {
  class Request extends Workflow.define("Request")
    .signal("Approval", Schema.Boolean)
    .state("Approve", Schema.Void, ["Done", "Expired"])
    .exit("Done")
    .exit("Expired")
    .start("Approve") {}

  it.effect("a timer cannot end a wait while a signal handler is still running", () =>
    Effect.gen(function* () {
      const request = Request.implement({
        Approve: Request.wait("Approve", {
          Approval: ({ signal, stay, to }) => Effect.delay(Effect.succeed(signal ? to.Done() : stay()), "2 hours")
        })
          .remind("nudge", "1 day", ({ stay }) => stay())
          .after("3 days", ({ to }) => to.Expired())
      })
      const approved = yield* request.fork()
      const refused = yield* request.fork()
      yield* TestClock.adjust("71 hours")
      yield* approved.signal("Approval", true)
      yield* refused.signal("Approval", false)
      yield* TestClock.adjust("2 hours")
      assert.deepStrictEqual<unknown>(ended(approved.fiber), Exit.succeed({ _tag: "Done", payload: undefined }))
      assert.deepStrictEqual<unknown>(ended(refused.fiber), Exit.succeed({ _tag: "Expired", payload: undefined }))
    })
  )

  it.effect("a workflow-wide `.after` timer starts counting again when a signal moves the run to the next state", () =>
    Effect.gen(function* () {
      class Parcel extends Workflow.define("Parcel")
        .signal("Approval", Schema.Void)
        .state("Approve", Schema.Void, ["Pack"])
        .state("Pack", Schema.Void, ["Sent"])
        .exit("Sent")
        .exit("Late", Schema.String)
        .fallback(["Late"])
        .start("Approve") {}
      const parcel = Parcel.implement(
        {
          Approve: Parcel.wait("Approve", { Approval: ({ to }) => to.Pack() }),
          Pack: Parcel.task("Pack", ({ to }) => Effect.delay(Effect.succeed(to.Sent()), "30 days"))
        },
        { policy: (step) => step.after("2 days", ({ state, to }) => to.Late(state)) }
      )
      const run = yield* parcel.fork()
      yield* TestClock.adjust("1 day")
      yield* run.signal("Approval")
      yield* TestClock.adjust("2 days")
      assert.deepStrictEqual<unknown>(ended(run.fiber), Exit.succeed({ _tag: "Late", payload: "Pack" }))
    })
  )
})
