/** Tests `sluice/testing` with async handlers, from plain vitest. */
import { setTimeout as after } from "node:timers/promises"
import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { CompensationFailed, Join, Rejected, Workflow } from "sluice"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { scenarios } from "sluice/testing/fast-check"
import { expect, it } from "vitest"

class Order extends Workflow.define("Order")
  .store({ charges: Schema.Int }, { charges: 0 })
  .state("Charge", Schema.Void, ["Ship", "Declined"])
  .state("Ship", Schema.Void, ["Shipped", "Declined"])
  .exit("Shipped", Schema.Int)
  .exit("Declined", Schema.Void, { rollback: true })
  .failure(Rejected)
  .failure(CompensationFailed)
  .start("Charge") {}

type Work = (what: string, key: string, signal: AbortSignal) => Promise<unknown>

/**
 * Takes real time, so a virtual timeout would expire first if virtual time advanced. No test depends on the exact
 * delay.
 */
const real: Work = () => after(8)

const patience = "1 minute"

const make = (work: Work = real) => {
  const Charge = Order.task("Charge", async ({ abortSignal, run, store, to }) => {
    await work("charge", run.idempotencyKey, abortSignal)
    await store.update("charges", (n) => n + 1)
    return to.Ship()
  })
    .undo(async ({ abortSignal, run }) => void (await work("refund", run.idempotencyKey, abortSignal)), {
      timeout: "1 second"
    })
    .timeout("1 second")
    .catch(({ to }) => to.Declined())
  const Ship = Order.split("Ship", {
    pack: ({ abortSignal, run }) => work("pack", run.idempotencyKey, abortSignal),
    label: ({ abortSignal, run }) => work("label", run.idempotencyKey, abortSignal)
  })
    .join(Join.all, async ({ store, to }) => to.Shipped(await store.get("charges")))
    .timeout("1 second")
    .catch(({ to }) => to.Declined())
  return { Charge, Ship, order: Order.implement({ Charge, Ship }) }
}

const aborted = (signal: AbortSignal) => new Promise((_, reject) => signal.addEventListener("abort", reject))

it("virtual time does not advance while async handlers, branches and compensations are running", async () => {
  const { order } = make()
  const shipped = await toPromise(Testing.run(order, undefined, { patience }))
  Testing.assertReport(shipped, { outcome: { _tag: "Shipped", payload: 1 }, duration: 0 })
  const done: Array<string> = []
  const failing = make(async (what) => {
    await after(8)
    if (what === "label") throw new Error("No paper")
    done.push(what)
  })
  const declined = await toPromise(Testing.run(failing.order, undefined, { patience }))
  Testing.assertReport(declined, { path: ["Charge", "Ship", "Declined"], duration: 0 })
  expect(done).toContain("refund")
})

it("virtual time does not advance while a child workflow's async handlers are running", async () => {
  class Shop extends Workflow.define("Shop")
    .state("Sell", Schema.Void, ["Sold"])
    .exit("Sold", Schema.Boolean)
    .start("Sell") {}
  const Sell = Shop.task(
    "Sell",
    Workflow.call(Order, () => undefined, {
      Shipped: ({ to }) => to.Sold(true),
      Declined: ({ to }) => to.Sold(false)
    })
  )
  const { Charge, Ship } = make()
  const test = Testing.run(Shop.implement({ Sell }), undefined, { patience })
  const orders = Workflow.layer(Order.implement({ Charge, Ship }))
  const report = await toPromise(test, { provide: [orders] })
  Testing.assertReport(report, { outcome: { _tag: "Sold", payload: true }, duration: 0 })
})

// Virtual time resumes once `patience` has passed in real time. The timeout then aborts the async functions.
it("`Testing.run` lets a hanging async step time out", async () => {
  const signals: Array<AbortSignal> = []
  const { order } = make((what, _, signal) => {
    if (what === "charge" || what === "refund") return Promise.resolve()
    signals.push(signal)
    return what === "pack" ? aborted(signal) : new Promise(() => {})
  })
  const report = await toPromise(Testing.run(order, undefined, { patience: "20 millis" }))
  Testing.assertReport(report, { path: ["Charge", "Ship", "Declined"], duration: "1 second" })
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true])
})

it("stubs may be async functions, and a stub's rejection reaches the state's `catch`", async () => {
  const { Charge, Ship, order } = make(async (what) => what === "refund" || Promise.reject(new Error("Not in a test")))
  const stubs = { Ship: Testing.branches(Ship, { pack: () => after(8), label: async () => 1 }) }
  const direct = await toPromise(
    Testing.run(order, undefined, { patience, stubs: { ...stubs, Charge: async ({ to }) => after(8, to.Ship()) } })
  )
  Testing.assertReport(direct, { path: ["Charge", "Ship", "Shipped"], duration: 0 })
  const rejecting = Testing.stub(Charge, () => Promise.reject(new Error("No bank")))
  const caught = await toPromise(Testing.run(order, undefined, { stubs: { Charge: rejecting } }))
  Testing.assertReport(caught, { path: ["Charge", "Declined"] })
})

class Payment extends Workflow.durable("Payment", { timeout: Infinity })
  .store({ charges: Schema.Int }, { charges: 0 })
  .state("Charge", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Shipped"])
  .exit("Shipped", Schema.Int)
  .start("Charge") {}

const makePayment = (charge: (key: string) => Promise<unknown>) =>
  Payment.implement({
    Charge: async ({ run, store, to }) => {
      await charge(run.idempotencyKey)
      await store.update("charges", (n) => n + 1)
      return to.Ship()
    },
    Ship: ({ store, to }) => Effect.map(store.get("charges"), to.Shipped)
  })

it("a Promise left over from before a simulated crash cannot change a run's store", async () => {
  const keys: Array<string> = []
  const payment = makePayment(async (key) => {
    await after(1)
    keys.push(key)
  })
  const charges: Array<number> = []
  const effects = Effect.sync(() => {
    const different = [...new Set(keys)]
    charges.push(keys.length)
    return different
  })
  const report = await toPromise(Testing.crashes(payment, undefined, { effects, reset: () => keys.splice(0) }))
  Testing.assertSurvives(report)
  expect(report.run).toMatchObject({ outcome: { _tag: "Shipped", payload: 1 } })
  expect(new Set(charges)).toEqual(new Set([1, 2]))
})

// The runs that `scenarios` generates must also cover the whole workflow.
it("async compensations finish successfully in randomly generated test runs", async () => {
  const { order } = make(() => after(1))
  const coverage = Testing.coverage(Order)
  const property = fc.property(scenarios(order), async ({ input, options }) => {
    const report = await toPromise(Testing.run(order, input, options))
    coverage.add(report)
    expect(report.stuck).toBeUndefined()
    expect(JSON.stringify(report.exit)).not.toContain("CompensationFailed")
  })
  await fc.assert(property, { seed: 1, numRuns: 20 })
  Testing.assertCovered(coverage)
})

it("`Testing.explore` rejects a workflow with async handlers, and suggests `Testing.crashes`", async () => {
  const search = Testing.explore(
    makePayment(() => after(8)),
    undefined,
    { world: Testing.world({}), invariant: () => true }
  )
  await expect(toPromise(search)).rejects.toThrow(
    "`Testing.explore` cannot order Promises: use `Testing.crashes`, or Effects"
  )
})
