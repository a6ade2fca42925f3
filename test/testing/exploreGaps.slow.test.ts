/**
 * `Testing.explore` and `Testing.assertSurvives` must report whatever they could not check, and must not fail a correct
 * workflow.
 */
import { Cause, Effect, Exit, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as Testing from "sluice/testing"
import type { ExploreOptions } from "sluice/types"
import { describe, expect, it } from "vitest"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Abort", Schema.Void)
  .state("Pay", Schema.Void, ["Paid", "Declined"])
  .exit("Paid")
  .exit("Declined")
  .start("Pay") {}

const world = Testing.world({ charges: new Map<string, bigint>() })
const charge = world.ask("charge", {
  small: ({ charges }) => Effect.sync(() => void charges.set("card", 1n)),
  large: ({ charges }) => Effect.sync(() => void charges.set("card", 100n))
})
const confirm = world.ask("confirm", { done: () => Effect.void })

const later = (millis: number) => Effect.promise(() => new Promise((resolve) => setTimeout(resolve, millis)))

const paying = (work: Effect.Effect<unknown>) =>
  Order.task("Pay", ({ to }) => Effect.as(work, to.Paid())).on({ Abort: ({ to }) => to.Declined() })

/** Returns a test's result or error message, and the warnings that it logged. */
const outcomeOf = async <A>(test: Effect.Effect<A>) => {
  const log: Array<string> = []
  const logger = Logger.layer([
    Logger.make(({ logLevel, message }) => logLevel === "Warn" && log.push(String(message)))
  ])
  const exit = await Effect.runPromiseExit(Effect.provide(test, logger))
  return { log, answer: Exit.isSuccess(exit) ? exit.value : (Cause.squash(exit.cause) as Error).message }
}

describe("searching for bugs with `Testing.explore`", () => {
  it.each(["10 seconds", "30 seconds", "400 days"] as const)(
    "the search simulates a step timing out after the step's side effect has happened (timeout: %s)",
    async (limit) => {
      const Pay = paying(Effect.andThen(charge, confirm))
        .timeout(limit)
        .catch(({ to }) => to.Declined())
      const { answer } = await outcomeOf(
        Testing.explore(Order.implement({ Pay }), undefined, {
          world,
          invariant: ({ run, world }) => run.state === "Paid" || world.charges.size === 0 || "charged, and declined"
        })
      )
      expect(answer).toBe("charged, and declined:\n  charge: small · time passes first")
    }
  )

  // The Map is part of the fake services' `world`.
  it("the search distinguishes values that differ only inside a Map", async () => {
    const { answer } = await outcomeOf(
      Testing.explore(Order.implement({ Pay: paying(charge) }), undefined, {
        world,
        invariant: ({ world }) => world.charges.get("card") === 1n || "too much"
      })
    )
    expect(answer).toBe("too much:\n  charge: large")
  })

  it.each([
    { what: "sleeps a minute", wait: Effect.sleep("1 minute") },
    { what: "sleeps a month", wait: Effect.sleep("30 days") },
    { what: "awaits a Promise", wait: Effect.promise(async () => 1) },
    { what: "awaits a real timer", wait: later(5) },
    {
      what: "awaits a Promise under a timeout",
      wait: Effect.orDie(
        Effect.timeout(
          Effect.promise(async () => 1),
          "1 hour"
        )
      )
    }
  ])(
    "the search finds a violation of the invariant even if a step waits (kind of wait: $what)",
    async ({ wait, what }) => {
      const order = Order.implement({ Pay: paying(Effect.all([wait, charge, wait])) })
      const explore = (invariant: ExploreOptions<typeof Order, typeof world.initial, never>["invariant"]) =>
        outcomeOf(Testing.explore(order, undefined, { world, invariant }))
      expect(await explore(({ run }) => (run.status === "done" && run.state === "Paid") || run.status)).toMatchObject({
        answer: { leftOut: what.startsWith("awaits") ? [expect.stringMatching(/while a run awaits a Promise/)] : [] }
      })
      expect((await explore(({ world }) => world.charges.get("card") === 1n || "too much")).answer).toMatch(/^too much/)
    }
  )

  it("a step's timeout does not fire in virtual time while the step awaits a slow real Promise", async () => {
    const Pay = paying(Effect.andThen(later(150), charge))
      .timeout("1 hour")
      .catch(({ to }) => to.Declined())
    const options = { world, deaths: 0, surprises: 0 }
    const search = Testing.explore(Order.implement({ Pay }), undefined, {
      ...options,
      invariant: ({ run }) => run.state
    })
    expect((await outcomeOf(search)).answer).toBe("Paid:\n  charge: small")
  })

  it("the result says that no successful run was checked if every explored run is cancelled", async () => {
    const order = Order.implement({ Pay: paying(Effect.never) })
    expect(
      (await outcomeOf(Testing.explore(order, undefined, { world, cancel: true, invariant: () => true }))).answer
    ).toMatchObject({
      leftOut: ["any run that succeeds: all have failed or were cancelled"]
    })
  })

  it("the search reports a hanging step unless a signal from the `signals` option can interrupt the step", async () => {
    const order = Order.implement({ Pay: paying(Effect.never) })
    const explore = (signals: ReadonlyArray<{ signal: "Abort" }>) =>
      outcomeOf(Testing.explore(order, undefined, { world, signals, invariant: () => true }))
    expect((await explore([])).answer).toMatch(/^a run never ends: its work waits/)
    expect((await explore([{ signal: "Abort" }])).answer).toMatchObject({ leftOut: [] })
  })

  // The option limits how many processes the search may simulate.
  it("the search says which cases it skipped when it stops at the limit set by the `processes` option", async () => {
    const order = Order.implement({ Pay: paying(Effect.all([charge, charge, charge])) })
    const leftOut = "orders with 1 surprise or more, because it has reached its limit of 3 `processes`"
    expect(
      await outcomeOf(Testing.explore(order, undefined, { world, processes: 3, invariant: () => true }))
    ).toMatchObject({
      answer: { leftOut: [leftOut] },
      log: [expect.stringContaining(`It has not looked at ${leftOut}`)]
    })
  })

  it("the search can be executed synchronously with `Effect.runSync`", () => {
    const order = Order.implement({ Pay: paying(Effect.delay(charge, 100)) })
    expect(Effect.runSync(Testing.explore(order, undefined, { world, invariant: () => true })).ends).toBeGreaterThan(1)
  })
})

describe("`Testing.explore` with an endless workflow", () => {
  class Plan extends Workflow.durable("Plan", { timeout: Infinity })
    .state("Bill", Schema.Void, ["Bill"])
    .start("Bill") {}
  const explore = (plan: Parameters<typeof Testing.explore<typeof Plan, never, never, typeof world.initial>>[0]) =>
    outcomeOf(Testing.explore(plan, undefined, { world, surprises: 1, invariant: () => "never holds" }))

  it("`explore` checks its `invariant` option whenever the run waits for a delayed transition", async () => {
    const plan = Plan.implement({ Bill: ({ to }) => Effect.as(confirm, to.Bill.after("30 days")) })
    expect((await explore(plan)).answer).toBe("never holds:\n  confirm: done")
  })

  // Invariants are checked when a run waits or ends.
  it('the search fails with "checked nothing" if a run loops forever without waiting', async () => {
    const plan = Plan.implement({ Bill: ({ to }) => Effect.as(confirm, to.Bill()) })
    expect((await explore(plan)).answer).toBe(
      "The search has checked nothing, because no run ended or became idle. It has not looked at what a run does after 20 steps"
    )
  })
})

describe("simulating crashes with `Testing.crashes`", () => {
  it("a step's timeout does not fire in virtual time while the step briefly awaits a real Promise", async () => {
    const Pay = Order.task("Pay", ({ to }) => Effect.as(later(20), to.Paid()))
      .timeout("1 hour")
      .catch(({ to }) => to.Declined())
      .on({ Abort: ({ to }) => to.Declined() })
    const { crashes, run } = await Effect.runPromise(Testing.crashes(Order.implement({ Pay }), undefined))
    expect(new Set([run, ...crashes.map(({ run }) => run)].map(({ state }) => state))).toEqual(new Set(["Paid"]))
  })

  it("a warning names the states that a crash test never reached in a workflow that never ends", async () => {
    class Plan extends Workflow.durable("Plan", { timeout: Infinity })
      .state("Try", Schema.Void, ["Bill"])
      .state("Bill", Schema.Void, ["Try"])
      .start("Try") {}
    const plan = Plan.implement({
      Try: Plan.wait("Try", {}).after("31 days", ({ to }) => to.Bill()),
      Bill: ({ to }) => to.Try()
    })
    expect((await outcomeOf(Testing.crashes(plan, undefined))).log).toEqual([
      expect.stringMatching(/has not looked at 'Bill'/)
    ])
  })

  it("`assertSurvives` fails if the run does not end even without a crash", async () => {
    const order = Order.implement({
      Pay: Order.wait("Pay", { Abort: ({ attempt, to }) => (attempt > 1 ? to.Paid() : to.Declined()) })
    })
    const { answer } = await outcomeOf(Effect.map(Testing.crashes(order, undefined), Testing.assertSurvives))
    expect(answer).toMatch(/^The run does not end, also without a crash, .*: waiting at 'Pay'/)
  })
})
