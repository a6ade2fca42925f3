/** Patterns that depend on the state that a run is in. */
import { Effect, Schema, Semaphore } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { beforeEach, expect, it } from "vitest"
import { assertSurvives, effectsInOrder, reset, trace, work } from "./work.ts"

beforeEach(reset)

it("deferred choice (16): the first signal or timer chooses the path", async () => {
  class Case extends Workflow.durable("Case", { timeout: "1 day" })
    .signal("Call")
    .signal("Write")
    .state("Open", Schema.Void, ["Done"])
    .exit("Done", Schema.String)
    .start("Open") {}
  const complaint = Case.implement({
    Open: Case.wait("Open", { Call: ({ to }) => to.Done("call"), Write: ({ to }) => to.Done("write") }).after(
      "1 minute",
      ({ to }) => to.Done("late")
    )
  })
  const signals = [
    { at: "1 second", signal: "Write" },
    { at: "2 seconds", signal: "Call" }
  ] as const
  expect((await toPromise(Testing.runDurable(complaint, undefined, { signals }))).outcome?.payload).toEqual("write")
  expect((await toPromise(Testing.runDurable(complaint, undefined))).outcome?.payload).toEqual("late")
  assertSurvives(await toPromise(Testing.crashes(complaint, undefined, { signals })))
})

class Desk extends Workflow.define("Desk").state("Work", Schema.Void, ["Done"]).exit("Done").start("Work") {}

it("interleaved parallel routing (17): a semaphore lets only one task work at a time", async () => {
  const alone = Semaphore.makeUnsafe(1).withPermits(1)
  const desk = Desk.implement({
    Work: Desk.split("Work", {
      *goods() {
        yield* alone(work("pick"))
        yield* Effect.sleep(1)
        yield* alone(work("pack"))
      },
      bill: () => alone(work("bill"))
    }).join(Join.all, ({ to }) => to.Done())
  })
  await toPromise(Testing.run(desk, undefined))
  expect(trace).toEqual(["pick 0-1", "bill 1-2", "pack 2-3"])
})

it("interleaved routing (40): branches with a concurrency of 1 run in the written order", async () => {
  const desk = Desk.implement({
    Work: Desk.split(
      "Work",
      { oil: () => work("oil"), tyres: () => work("tyres"), lights: () => work("lights") },
      { concurrency: 1 }
    ).join(Join.all, ({ to }) => to.Done())
  })
  await toPromise(Testing.run(desk, undefined))
  expect(trace).toEqual(["oil 0-1", "tyres 1-2", "lights 2-3"])
})

it("milestone (18): a signal has an effect only while the run is in one state", async () => {
  class Trip extends Workflow.durable("Trip", { timeout: "1 day" })
    .signal("Reroute", Schema.String, { early: "drop" })
    .state("Book", Schema.Void, ["Hold"])
    .state("Hold", Schema.Void, ["Issue"])
    .state("Issue", Schema.Void, ["Done"])
    .exit("Done")
    .start("Book") {}
  const trip = Trip.implement({
    Book: ({ to }) => Effect.as(work("book", 5), to.Hold()),
    Hold: Trip.task("Hold", ({ to }) => Effect.as(work("hold", 5), to.Issue())).on({
      Reroute: ({ signal, stay }) => Effect.as(work(signal), stay())
    }),
    Issue: ({ to }) => Effect.as(work("issue", 5), to.Done())
  })
  const signals = ["early", "timely", "late"].map((payload, index) => ({
    at: 2000 + 5000 * index,
    signal: "Reroute" as const,
    payload
  }))
  await toPromise(Testing.runDurable(trip, undefined, { signals }))
  expect(trace).toEqual(["book 0-5", "timely 7-8", "hold 5-10", "issue 10-15"])
})

it("critical section (39): children whose tag has a concurrency of 1 do not overlap", async () => {
  class Section extends Workflow.durable("Section", { timeout: "1 day" })
    .tag("account", Schema.String, { concurrency: 1 })
    .state("Read", Schema.String, ["Write"])
    .state("Write", Schema.Void, ["Done"])
    .exit("Done")
    .start("Read") {}
  const section = Section.implement({
    Read: ({ run, to }) => Effect.as(work("read", 1, run), to.Write()),
    Write: ({ run, to }) => Effect.as(work("write", 1, run), to.Done())
  })
  class Pay extends Workflow.durable("Pay", { timeout: "1 day" })
    .state("Both", Schema.String, ["Done"])
    .exit("Done")
    .start("Both") {}
  const pay = Pay.implement({
    Both: Pay.split("Both", {
      deposit: Workflow.call(Section, ({ payload }) => payload),
      fee: Workflow.call(Section, ({ payload }) => payload)
    }).join(Join.all, ({ to }) => to.Done())
  })
  const process = Durable.layer(section, { tags: ({ input }) => ({ account: input }) })
  const report = await toPromise(Testing.crashes(pay, "a-1", { reset, effects: effectsInOrder, process }))
  expect(report.effects).toEqual(["read", "write", "read", "write"])
  assertSurvives(report)
})
