/** Choosing several paths, and merging them again. */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { beforeEach, expect, expectTypeOf, it } from "vitest"
import { assertSurvives, effects, reset, trace, undoWork, work } from "./work.ts"

beforeEach(reset)

it("multi-choice and structured synchronizing merge (6, 7): each branch checks its own condition", async () => {
  class Alarm extends Workflow.durable("Alarm", { timeout: "1 day" })
    .state("Send", Schema.Struct({ fire: Schema.Boolean, theft: Schema.Boolean, injury: Schema.Boolean }), ["Done"])
    .exit("Done", Schema.Array(Schema.NullOr(Schema.String)))
    .start("Send") {}
  const alarm = Alarm.implement({
    Send: Alarm.split("Send", {
      fire: ({ payload, run }) => (payload.fire ? work("fire", 2, run) : null),
      police: ({ payload, run }) => (payload.theft ? work("police", 9, run) : null),
      doctor: ({ payload, run }) => (payload.injury ? work("doctor", 3, run) : null)
    }).join(Join.all, ({ results, to }) => to.Done([results.fire, results.police, results.doctor]))
  })
  const input = { fire: true, theft: false, injury: true }
  const report = await toPromise(Testing.runDurable(alarm, input))
  expect(report.outcome?.payload).toEqual(["fire", null, "doctor"])
  Testing.assertReport(report, { duration: "3 seconds" })
  assertSurvives(await toPromise(Testing.crashes(alarm, input, { reset, effects })))
})

const skip = Effect.fail({ _tag: "Skipped" } as const)

it("multi-choice (6): a guard skips a child workflow that is not needed", async () => {
  class Car extends Workflow.durable("Car", { timeout: "1 day" })
    .state("Book", Schema.String, ["Booked"])
    .exit("Booked")
    .start("Book") {}
  const car = Car.implement({
    Book: Car.task("Book", ({ payload, run, to }) => Effect.as(work(payload, 1, run), to.Booked())).undo(({ run }) =>
      undoWork(run)
    )
  })
  class Trip extends Workflow.durable("Trip", { timeout: "1 day" })
    .state("Book", Schema.Struct({ car: Schema.Boolean, paid: Schema.Boolean, city: Schema.String }), [
      "Done",
      "Unpaid"
    ])
    .exit("Done")
    .exit("Unpaid", Schema.Void, { rollback: true })
    .start("Book") {}
  const trip = Trip.implement({
    Book: Trip.split("Book", {
      flight: ({ run }) => work("flight", 2, run),
      car: Workflow.call(Car, ({ payload }) => payload.city)
    })
      .policy({
        car: (branch) =>
          branch.guard((call, { payload }) => (payload.car ? call : skip)).catchTag("Skipped", () => null)
      })
      .join(Join.all, ({ payload, to }) => (payload.paid ? to.Done() : to.Unpaid()))
  })
  for (const [wanted, paid, left] of [
    [true, true, ["Oslo", "flight"]],
    [false, true, ["flight"]],
    [true, false, ["flight"]]
  ] as const) {
    const report = await toPromise(
      Testing.crashes(trip, { car: wanted, paid, city: "Oslo" }, { reset, effects, process: Durable.layer(car) })
    )
    expect(report.effects).toEqual(left)
    assertSurvives(report)
  }
})

it("multi-choice (6): a guard skips an approval that is not needed", async () => {
  class Deal extends Workflow.durable("Deal", { timeout: "1 day" })
    .signal("Boss")
    .signal("Legal")
    .state("Sign", Schema.Int, ["Signed"])
    .exit("Signed")
    .start("Sign") {}
  const deal = Deal.implement({
    Sign: Deal.split("Sign", {
      boss: Workflow.signal("Boss"),
      legal: Workflow.signal("Legal")
    })
      .policy({
        legal: (branch) =>
          branch.guard((wait, { payload }) => (payload > 1000 ? wait : skip)).catchTag("Skipped", () => null)
      })
      .join(Join.all, ({ to }) => to.Signed())
  })
  const signals = [
    { at: "1 second", signal: "Boss" },
    { at: "5 seconds", signal: "Legal" }
  ] as const
  Testing.assertReport(await toPromise(Testing.runDurable(deal, 10, { signals })), {
    outcome: "Signed",
    duration: "1 second"
  })
  Testing.assertReport(await toPromise(Testing.runDurable(deal, 5000, { signals })), {
    outcome: "Signed",
    duration: "5 seconds"
  })
  assertSurvives(await toPromise(Testing.crashes(deal, 5000, { signals })))
})

it("multi-merge (8): each path is a child run, so the shared state executes once for each", async () => {
  class Path extends Workflow.define("Path")
    .state("Pick", Schema.String, ["Dig", "Buy"])
    .state("Dig", Schema.Void, ["Review"])
    .state("Buy", Schema.Void, ["Review"])
    .state("Review", Schema.Void, ["Done"])
    .exit("Done")
    .start("Pick") {}
  const path = Path.implement({
    Pick: ({ payload, to }) => (payload === "dig" ? to.Dig() : to.Buy()),
    Dig: ({ to }) => Effect.as(work("dig", 5), to.Review()),
    Buy: ({ to }) => Effect.as(work("buy", 1), to.Review()),
    Review: ({ to }) => Effect.as(work("review"), to.Done())
  })
  class Site extends Workflow.define("Site").state("Begin", Schema.Void, ["Done"]).exit("Done").start("Begin") {}
  const site = Site.implement({
    Begin: Site.split("Begin", { dig: Workflow.call(Path, () => "dig"), buy: Workflow.call(Path, () => "buy") }).join(
      Join.all,
      ({ to }) => to.Done()
    )
  })
  await toPromise(Testing.run(site, undefined), { provide: [Workflow.layer(path)] })
  expect(trace).toEqual(["buy 0-1", "review 1-2", "dig 0-5", "review 5-6"])
})

it("local synchronizing merge (37): a path that turns away says so with its exit", async () => {
  class Audit extends Workflow.define("Audit")
    .state("Read", Schema.Boolean, ["Arrived", "Elsewhere"])
    .exit("Arrived")
    .exit("Elsewhere")
    .start("Read") {}
  const audit = Audit.implement({
    Read: ({ payload, to }) => Effect.as(work("audit", 2), payload ? to.Arrived() : to.Elsewhere())
  })
  class Claim extends Workflow.define("Claim")
    .state("Study", Schema.Boolean, ["Settle"])
    .state("Settle", Schema.Boolean, ["Done"])
    .exit("Done")
    .start("Study") {}
  const claim = Claim.implement({
    Study: Claim.split("Study", {
      price: () => work("price"),
      audit: Workflow.call(Audit, ({ payload }) => payload)
    }).join(Join.all, ({ results, to }) => to.Settle(results.audit._tag === "Elsewhere")),
    // The path that turned away continues beside the merged one.
    Settle: Claim.split("Settle", {
      pay: () => work("pay"),
      report: ({ payload }) => (payload ? work("report", 5) : null)
    }).join(Join.all, ({ to }) => to.Done())
  })
  await toPromise(Testing.run(claim, false), { provide: [Workflow.layer(audit)] })
  expect(trace).toEqual(["price 0-1", "audit 0-2", "pay 2-3", "report 2-7"])
})

it("general synchronizing merge (38): a branch has no way to go to a state", () => {
  class Claim extends Workflow.define("Claim")
    .state("Study", Schema.Void, ["Study", "Done"])
    .exit("Done")
    .start("Study") {}
  // A run is in one state at a time, so no merge can ask which other paths might still arrive.
  Claim.split("Study", { audit: (context) => void expectTypeOf(context).not.toHaveProperty("to") })
})
