/** `Testing.run` gives a durable workflow a journal, so that no test shows what production would never do. */
import { expect, it } from "@effect/vitest"
import { Duration, Effect, Exit, Schema } from "effect"
import { Workflow } from "sluice"
import * as Testing from "sluice/testing"

class Order extends Workflow.durable("Order", { timeout: "7 days" })
  .state("Charge", Schema.Int, ["Ship"])
  .state("Ship", Schema.Int, ["Shipped"])
  .exit("Shipped", Schema.Int)
  .start("Charge", "Ship") {}

const order = Order.implement({
  Charge: Order.task("Charge", ({ payload, to }) => to.Ship(payload)).undo(() => {}),
  Ship: ({ payload, to }) => to.Shipped.after("1 hour", payload)
})

it.effect("a failure blocks the run, and undoes nothing", () =>
  Effect.gen(function* () {
    const report = yield* Testing.run(order, 40, { stubs: { Ship: Effect.die("the carrier is down") } })
    expect(report.blocked).toMatchObject([{ state: "Ship", reason: expect.stringContaining("the carrier is down") }])
    expect([report.exit, report.compensations]).toEqual([undefined, []])
  })
)

it.effect("`interruptAt` cancels the run, which rolls it back", () =>
  Effect.gen(function* () {
    const report = yield* Testing.run(order, 40, { interruptAt: "1 minute" })
    expect(Exit.hasInterrupts(report.exit!)).toBe(true)
    Testing.assertReport(report, { blocked: [], compensations: ["Charge"], duration: Duration.minutes(1) })
  })
)

it.effect("`from` starts the run at an entry", () =>
  Effect.gen(function* () {
    const report = yield* Testing.run(order, 40, { from: { Ship: 7 } })
    expect([report.path, report.outcome?.payload]).toEqual([["Ship", "Shipped"], 7])
  })
)
