/** `.undo` and its grace period, in memory. */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Effect, Exit, Fiber, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow, WorkflowDefinitionError } from "sluice"
import * as Testing from "sluice/testing"
import type { UndoOptions, UndoRunInfo } from "sluice/types"

class Order extends Workflow.define("Order")
  .signal("Stop", Schema.Void)
  .state("Charge", Schema.Struct({ cents: Schema.Int }), ["Ship", "Declined"])
  .state("Ship", Schema.Struct({ receipt: Schema.String }), ["Shipped"])
  .exit("Shipped")
  .exit("Declined")
  .start("Charge") {}

const cart = { cents: 40 }
const receipt = { receipt: "r-1" }

/** A bank whose requests take effect after a delay, even if the sender has stopped waiting. */
const makeBank = () => {
  const calls: Array<string> = []
  const warnings: Array<string> = []
  const record = (text: string) =>
    Effect.map(Clock.currentTimeMillis, (now) => void calls.push(`${now / 1000}s ${text.replace(/o\/\w{8}/g, "o")}`))
  const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
  return {
    calls,
    warnings,
    charge: (key: string, seconds: number) =>
      Effect.flatMap(Effect.forkDetach(Effect.delay(record(`charge ${key}`), seconds * 1000)), Fiber.join),
    refund: ({ run }: { readonly run: UndoRunInfo }) => record(`refund ${run.workKey} as ${run.idempotencyKey}`),
    /** Runs for an hour, and interrupts the run after one second if asked to. */
    runForAnHour: <A, E>(run: Effect.Effect<A, E>, { interrupts = false } = {}) =>
      Effect.gen(function* () {
        const fiber = yield* Effect.forkChild(Effect.provide(run, Logger.layer([logger])))
        yield* TestClock.adjust("1 second")
        if (interrupts) fiber.interruptUnsafe()
        yield* TestClock.adjust("1 hour")
        return yield* Fiber.await(fiber)
      })
  }
}

type Bank = ReturnType<typeof makeBank>

const charging = (bank: Bank, seconds: number) =>
  Order.task("Charge", ({ payload, run, to }) =>
    Effect.as(bank.charge(run.idempotencyKey, seconds), payload.cents > 0 ? to.Ship(receipt) : to.Declined())
  )

const Ship = Order.task("Ship", ({ to }) => to.Shipped())
const FailingShip = Order.task("Ship", ({ to }) => Effect.as(Effect.fail("lost"), to.Shipped()))

describe("compensating a step with `.undo`", () => {
  it.effect("a completed step is compensated when a later step fails", () =>
    Effect.gen(function* () {
      const bank = makeBank()
      const order = Order.implement({ Charge: charging(bank, 1).undo(bank.refund), Ship: FailingShip })
      yield* bank.runForAnHour(order.run(cart, { id: "o" }))
      expect(bank.calls).toEqual(["1s charge o/0", "1s refund o/0 as o/0/refund"])
    })
  )

  it.effect("a failed step is compensated once, after its last retry and before the catch handler is called", () =>
    Effect.gen(function* () {
      const bank = makeBank()
      const Charge = Order.task("Charge", ({ run, to }) =>
        Effect.as(Effect.andThen(bank.charge(run.idempotencyKey, 1), Effect.fail("no answer")), to.Ship(receipt))
      )
        .retry({ times: 1 })
        .undo(bank.refund)
        .catch(({ to }) => to.Declined())
      const exit = yield* bank.runForAnHour(Order.implement({ Charge, Ship }).run(cart, { id: "o" }))
      expect(exit).toMatchObject({ value: { _tag: "Declined" } })
      expect(bank.calls).toEqual(["1s charge o/0", "2s charge o/0", "2s refund o/0 as o/0/refund"])
    })
  )

  it.effect("the undo function is not called when the run reaches a normal exit", () =>
    Effect.gen(function* () {
      const bank = makeBank()
      yield* bank.runForAnHour(
        Order.implement({ Charge: charging(bank, 1).undo(bank.refund), Ship }).run(cart, { id: "o" })
      )
      expect(bank.calls).toEqual(["1s charge o/0"])
    })
  )

  it.effect.each([
    { retry: undefined, seconds: [0, 1, 3, 7, 15, 31, 63, 123, 183, 243, 303] },
    { retry: { times: 1 }, seconds: [0, 0] }
  ])(
    "a failing undo function is retried with growing delays, unless the `retry` option says otherwise (`retry`: $retry)",
    ({ retry, seconds }) =>
      Effect.gen(function* () {
        const bank = makeBank()
        const Charge = charging(bank, 0).undo((context) => Effect.andThen(bank.refund(context), Effect.fail("down")), {
          retry
        })
        const exit = yield* bank.runForAnHour(
          Effect.flip(Order.implement({ Charge, Ship: FailingShip }).run(cart, { id: "o" }))
        )
        expect(exit).toMatchObject({ value: { _tag: "CompensationFailed" } })
        expect(bank.calls.slice(1)).toEqual(seconds.map((at) => `${at}s refund o/0 as o/0/refund`))
      })
  )

  it.effect("the undo function's argument has the same property names whether the step succeeded or failed", () =>
    Effect.gen(function* () {
      const seen: Array<string> = []
      const undo = (context: object) => void seen.push(Object.keys(context).sort().join(" "))
      const work = (fails: boolean) => (fails ? Effect.fail("down") : Effect.void)
      for (const fails of [false, true]) {
        const next = ({ to }: Workflow.Context<typeof Order, "Charge">) => (fails ? to.Declined() : to.Ship(receipt))
        const task = Order.task("Charge", (context) => Effect.as(work(fails), next(context))).undo(undo)
        const split = Order.split("Charge", { card: () => work(fails) }).undo({ card: undo })
        const items = Order.forEach(
          "Charge",
          () => ["a"],
          () => work(fails)
        ).undo(undo)
        yield* Effect.exit(Order.implement({ Charge: task, Ship: FailingShip }).run(cart))
        yield* Effect.exit(Order.implement({ Charge: split.join(Join.all, next), Ship: FailingShip }).run(cart))
        yield* Effect.exit(Order.implement({ Charge: items.join(Join.all, next), Ship: FailingShip }).run(cart))
      }
      expect(seen.slice(3)).toEqual(seen.slice(0, 3))
      expect(seen.slice(3)).toEqual([
        "abortSignal cause input payload result run store",
        "abortSignal branch cause input payload result run store",
        "abortSignal cause index input item payload result run store"
      ])
    })
  )

  it.effect("the undo function gets the very objects that the step got and returned, even if they have changed", () =>
    Effect.gen(function* () {
      const bank = makeBank()
      const paid = { receipt: "r-1" }
      const received: Array<unknown> = []
      const given: Array<unknown> = []
      const Charge = Order.task("Charge", ({ payload, to }) => (given.push(payload) ? to.Ship(paid) : to.Declined()))
      const order = Order.implement({
        Charge: Charge.undo(({ payload, result }) => void received.push(payload, result?.payload)),
        Ship: ({ payload, to }) => Effect.as(Effect.fail(Object.assign(payload, { receipt: "r-2" })), to.Shipped())
      })
      yield* bank.runForAnHour(order.run(cart))
      expect(received[0]).toBe(given[0])
      expect(received[1]).toBe(paid)
      expect(bank.warnings).toEqual([])
    })
  )

  // Covers `.undo` after `.catch` or `.join`, `.undo` used twice, and invalid arguments.
  it("defining a workflow throws an error if `.undo` is used incorrectly", () => {
    const bank = makeBank()
    const task = charging(bank, 0)
    const split = Order.split("Charge", { card: () => 1 })
    const joined = split.join(Join.all, ({ to }) => to.Declined())
    const implement = (options: UndoOptions) => Order.implement({ Charge: task.undo(bank.refund, options), Ship })
    expect(() => task.catch(({ to }) => to.Declined()).undo(bank.refund as never)).toThrow("put it before the catch")
    expect(() => joined.undo(bank.refund as never)).toThrow("put it before `.join`")
    expect(() => split.undo(bank.refund as never)).toThrow("`.undo` takes functions by branch")
    expect(() => Order.implement({ Charge: task.undo(bank.refund).undo(bank.refund as never), Ship })).toThrow(
      "two compensations"
    )
    expect(() => implement({ grace: -1 })).toThrow("`grace` of `.undo` is less than zero")
    expect(() => implement({ grace: "soon" as never })).toThrow(WorkflowDefinitionError)
    expect(() => task.orDie().undo(bank.refund)).not.toThrow()
  })
})

describe("`.undo` on an Effect handler", () => {
  const refundedAfterCharge = ["10s charge o/0", "10s refund o/0 as o/0/refund"]

  it.effect.each(["an interruption", "the run's timeout", "the state's timeout", "a signal", "a timer"] as const)(
    "the undo function waits for an interrupted handler to finish (interrupted by: %s)",
    (disturbance) =>
      Effect.gen(function* () {
        const bank = makeBank()
        const Charge = charging(bank, 10)
          .timeout(disturbance === "the state's timeout" ? "1 second" : "1 day")
          .undo(bank.refund)
          .on({ Stop: ({ to }) => to.Declined() })
          .after(disturbance === "a timer" ? "1 second" : "1 day", ({ to }) => to.Declined())
        const order = Order.implement({ Charge, Ship })
        if (disturbance === "a signal") yield* Effect.forkChild(Effect.delay(order.signal("o", "Stop"), "1 second"))
        const run = order.run(cart, { id: "o", timeout: disturbance === "the run's timeout" ? "1 second" : "1 day" })
        const exit = yield* bank.runForAnHour(run, { interrupts: disturbance === "an interruption" })
        expect(exit).not.toMatchObject({ value: { _tag: "Shipped" } })
        expect([bank.calls, bank.warnings]).toEqual([refundedAfterCharge, []])
      })
  )

  it.effect.each(["branch", "item"] as const)(
    "a losing branch of `Join.any` is allowed to finish before it is compensated (kind of branch: %s)",
    (kind) =>
      Effect.gen(function* () {
        const bank = makeBank()
        const racing =
          kind === "branch"
            ? Order.split("Charge", {
                fast: ({ run }) => bank.charge(run.idempotencyKey, 1),
                slow: ({ run }) => bank.charge(run.idempotencyKey, 10)
              })
                .undo({ fast: bank.refund, slow: bank.refund })
                .join(Join.any, ({ payload, to }) => (payload.cents ? to.Ship(receipt) : to.Declined()))
            : Order.forEach(
                "Charge",
                () => ["fast", "slow"],
                ({ item, run }) => bank.charge(run.idempotencyKey, item === "fast" ? 1 : 10),
                { name: ({ item }) => item }
              )
                .undo(bank.refund)
                .join(Join.any, ({ payload, to }) => (payload.cents ? to.Ship(receipt) : to.Declined()))
        yield* bank.runForAnHour(Order.implement({ Charge: racing, Ship }).run(cart, { id: "o" }))
        expect(bank.calls).toEqual([
          "1s charge o/0/1.fast",
          "10s charge o/0/1.slow",
          "10s refund o/0/1.slow as o/0/1.slow/refund"
        ])
      })
  )

  // The first attempt finishes late. Its result is ignored, and nothing is undone.
  it.effect("a retry reuses the idempotency key of an attempt that timed out", () =>
    Effect.gen(function* () {
      const bank = makeBank()
      const Charge = Order.task("Charge", ({ attempt, run, to }) =>
        Effect.as(
          bank.charge(run.idempotencyKey, attempt === 1 ? 10 : 1),
          attempt === 1 ? to.Declined() : to.Ship(receipt)
        )
      )
      const order = Order.implement({
        Charge: Charge.timeout("2 seconds").retry({ times: 1 }).undo(bank.refund),
        Ship
      })
      expect(yield* bank.runForAnHour(order.run(cart, { id: "o" }))).toMatchObject({ value: { _tag: "Shipped" } })
      expect(bank.calls).toEqual(["3s charge o/0", "10s charge o/0"])
    })
  )

  it.effect.each([
    { grace: undefined, refundAt: 31, warning: "its `grace` of 30s has expired" },
    { grace: "5 seconds", refundAt: 6, warning: "its `grace` of 5s has expired" },
    { grace: 0, refundAt: 1, warning: undefined }
  ] as const)(
    "an interrupted step is compensated anyway if its handler is still running after the `grace` period (`grace`: $grace)",
    ({ grace, refundAt, warning }) =>
      Effect.gen(function* () {
        const bank = makeBank()
        const order = Order.implement({ Charge: charging(bank, 100).undo(bank.refund, { grace }), Ship })
        expect(Exit.hasInterrupts(yield* bank.runForAnHour(order.run(cart, { id: "o" }), { interrupts: true }))).toBe(
          true
        )
        expect(bank.calls).toEqual([`${refundAt}s refund o/0 as o/0/refund`, "100s charge o/0"])
        expect(bank.warnings).toEqual(warning ? [expect.stringMatching(`${warning}.*check the key 'o/\\w+/0'$`)] : [])
      })
  )

  it.effect("a fiber forked by the handler stays alive until the run ends", () =>
    Effect.gen(function* () {
      const bank = makeBank()
      const Charge = Order.task("Charge", function* ({ payload, to }) {
        yield* Effect.forkChild(Effect.forever(bank.charge("heartbeat", 2)), { startImmediately: true })
        return payload.cents ? to.Ship(receipt) : to.Declined()
      }).undo(bank.refund)
      yield* bank.runForAnHour(
        Order.implement({ Charge, Ship: ({ to }) => Effect.as(Effect.sleep("5 seconds"), to.Shipped()) }).run(cart)
      )
      expect(bank.calls).toEqual([2, 4, 6].map((at) => `${at}s charge heartbeat`))
    })
  )

  // The compensation waits for the stub until the default `grace` period of 30 seconds has passed.
  it.effect("`Testing.run` eventually compensates an interrupted step whose stubbed handler never finishes", () =>
    Effect.gen(function* () {
      const bank = makeBank()
      const order = Order.implement({ Charge: charging(bank, 0).undo(bank.refund), Ship })
      const testing = Testing.run(order, cart, { id: "o", stubs: { Charge: Effect.never }, interruptAt: "1 second" })
      yield* Effect.provide(testing, Logger.layer([]))
      expect(bank.calls).toEqual(["31s refund o/0 as o/0/refund"])
    })
  )
})

describe("`.undo` on an async handler", () => {
  /** Like `fetch`: an abort rejects the Promise, but does not recall the request. */
  const fetching = (bank: Bank, seconds: number, obeysAbort: boolean) =>
    Effect.map(Effect.context<never>(), (context) =>
      Order.task("Charge", async (given) => {
        const signal = obeysAbort ? given.abortSignal : undefined
        await Effect.runPromiseWith(context)(bank.charge(given.run.idempotencyKey, seconds), { signal })
        return given.payload.cents ? given.to.Ship(receipt) : given.to.Declined()
      })
    )

  /** Lets Promises settle between the seconds of virtual time. */
  const interrupted = (bank: Bank, run: Effect.Effect<unknown, unknown>) =>
    Effect.gen(function* () {
      const logger = Logger.make(({ message }) => bank.warnings.push(String(message)))
      const fiber = yield* Effect.forkChild(Effect.provide(run, Logger.layer([logger])))
      for (let second = 1; second <= 60; second++) {
        yield* TestClock.adjust("1 second")
        if (second === 1) fiber.interruptUnsafe()
        yield* Effect.promise(() => new Promise((resolve) => setImmediate(resolve)))
      }
      yield* Fiber.await(fiber)
    })

  const refund = (at: number) => `${at}s refund o/0 as o/0/refund`

  // A handler that uses `abortSignal` is aborted when `grace` expires. Any other handler is awaited to the end.
  it.effect.each([
    {
      obeys: true,
      seconds: 10,
      grace: undefined,
      calls: ["10s charge o/0", refund(10)],
      warning: undefined
    },
    { obeys: true, seconds: 50, grace: undefined, calls: [refund(31), "50s charge o/0"], warning: "check the key" },
    { obeys: true, seconds: 10, grace: 0, calls: [refund(1), "10s charge o/0"], warning: undefined },
    {
      obeys: false,
      seconds: 10,
      grace: undefined,
      calls: ["10s charge o/0", refund(10)],
      warning: undefined
    },
    {
      obeys: false,
      seconds: 50,
      grace: undefined,
      calls: ["50s charge o/0", refund(50)],
      warning: "waits for the Promise"
    }
  ])(
    "a compensation waits for an interrupted handler to end (handler's duration: $seconds s, abortable: $obeys, grace period: $grace)",
    (row) =>
      Effect.gen(function* () {
        const bank = makeBank()
        const Charge = (yield* fetching(bank, row.seconds, row.obeys)).undo(bank.refund, { grace: row.grace })
        yield* interrupted(bank, Order.implement({ Charge, Ship }).run(cart, { id: "o" }))
        expect(bank.calls).toEqual(row.calls)
        expect(bank.warnings).toEqual(row.warning ? [expect.stringContaining(row.warning)] : [])
      })
  )
})
