/** Cancelling a task, a region or a whole run. */
import { setTimeout } from "node:timers/promises"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { open, toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { beforeEach, expect, it } from "vitest"
import { assertSurvives, effects, newJournal, reset, trace, work } from "./work.ts"

beforeEach(reset)

class Job extends Workflow.durable("Job", { timeout: "1 day" })
  .store({ done: Schema.Array(Schema.String) }, { done: [] })
  .signal("Stop")
  .state("Work", Schema.Void, ["Done", "Stopped"])
  .exit("Done", Schema.Array(Schema.String))
  .exit("Stopped", Schema.Array(Schema.String))
  .start("Work") {}
const signals = [{ at: "30 seconds", signal: "Stop" }] as const

it("cancel task (19): a signal interrupts the work", async () => {
  const job = Job.implement({
    Work: Job.task("Work", ({ run, to }) => Effect.as(work("long", 90, run), to.Done([]))).on({
      Stop: ({ to }) => to.Stopped([])
    })
  })
  Testing.assertReport(await toPromise(Testing.runDurable(job, undefined, { signals })), { outcome: "Stopped" })
  expect(trace).toEqual(["long stopped at 30"])
  assertSurvives(await toPromise(Testing.crashes(job, undefined, { signals, reset, effects })))
})

class Part extends Workflow.durable("Part", { timeout: "1 day" })
  .signal("Drop")
  .state("Wait", Schema.String, ["Done", "Dropped"])
  .exit("Done")
  .exit("Dropped")
  .start("Wait") {}
const part = Part.implement({
  Wait: Part.wait("Wait", { Drop: ({ to }) => to.Dropped() }).after("1 hour", ({ to }) => to.Done())
})

it("cancel case (20): cancelling a run cancels its children, even after a restart", async () => {
  class Whole extends Workflow.durable("Whole", { timeout: "1 day" })
    .state("Work", Schema.Void, ["Done"])
    .exit("Done")
    .start("Work") {}
  const whole = Whole.implement({
    Work: Whole.forEach(
      "Work",
      () => ["a", "b"],
      Workflow.call(Part, ({ item }) => item)
    ).join(Join.all, ({ to }) => to.Done())
  })
  const journal = newJournal()
  {
    await using parts = await open(part, { journal })
    await using wholes = await open(whole, { journal, provide: [parts.layer], shutdownTimeout: 0 })
    await wholes.start(undefined, { id: "w" })
    while ((await parts.list()).length < 2) await setTimeout(10)
  }
  await using parts = await open(part, { journal })
  await using wholes = await open(whole, { journal, provide: [parts.layer] })
  await wholes.cancel("w")
  await wholes.wait("w").catch(() => {})
  expect([...(await wholes.list()), ...(await parts.list())].map(({ status }) => status)).toEqual([
    "cancelled",
    "cancelled",
    "cancelled"
  ])
})

it("cancel region (25): the region is a run of its own, to which the parent passes the signal", async () => {
  const job = Job.implement({
    Work: Job.split("Work", {
      region: ({ run }) => Part.run("a", { id: `${run.id}/region` }),
      other: ({ run }) => work("other", 40, run)
    })
      .join(Join.all, ({ results, to }) =>
        results.region._tag === "Dropped" ? to.Stopped([results.other]) : to.Done([])
      )
      .on({
        Stop: ({ run, stay }) =>
          Effect.as(
            Effect.catchTag(Part.signal(`${run.id}/region`, "Drop"), "RunNotFound", () => Effect.void),
            stay()
          )
      })
  })
  const report = await toPromise(
    Testing.crashes(job, undefined, { signals, reset, effects, process: Durable.layer(part) })
  )
  expect([report.run.state, report.effects]).toEqual(["Stopped", ["other"]])
  assertSurvives(report)
})

it("cancel instances (26): a signal stops the current item and the remaining ones", async () => {
  const job = Job.implement({
    Work: Job.forEach(
      "Work",
      () => [1, 90, 91],
      ({ item, run }) => work(`job${item}`, item, run),
      { concurrency: 1 }
    )
      .join(Join.all, ({ results, to }) => to.Done(results))
      .on({ Stop: ({ to }) => to.Stopped([]) })
  })
  await toPromise(Testing.runDurable(job, undefined, { signals }))
  expect(trace).toEqual(["job1 0-1", "job90 stopped at 30"])
  assertSurvives(await toPromise(Testing.crashes(job, undefined, { signals, reset, effects })))
})

it("complete instances early (27): a signal continues with the results that are in the store", async () => {
  const job = Job.implement({
    Work: Job.forEach(
      "Work",
      () => [1, 2, 90],
      ({ item, run, store }) => Effect.tap(work(`job${item}`, item, run), (name) => store.append("done", name))
    )
      .journal(Schema.String) // Without this, the handler of Stop sees an empty list in a durable run.
      .join(Join.all, ({ results, to }) => to.Done(results))
      .on({ Stop: ({ store, to }) => Effect.map(store.get("done"), to.Stopped) })
  })
  const report = await toPromise(Testing.crashes(job, undefined, { signals, reset, effects }))
  expect(report.run).toMatchObject({ payload: ["job1", "job2"] })
  assertSurvives(report)
})
