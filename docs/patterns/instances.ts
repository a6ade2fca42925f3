/** Many instances of one task. */
import { Effect, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { open, toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { beforeEach, expect, it } from "vitest"
import { assertSurvives, effects, newJournal, reset, trace, work } from "./work.ts"

beforeEach(reset)

class Job extends Workflow.durable("Job", { timeout: "1 day" })
  .state("Do", Schema.Int, ["Done"])
  .exit("Done")
  .start("Do") {}
const job = Job.implement({ Do: ({ payload, run, to }) => Effect.as(work(`job${payload}`, payload, run), to.Done()) })

it("instances without synchronization (12): started runs outlive the run that started them", async () => {
  class Notice extends Workflow.durable("Notice", { timeout: "1 day" })
    .signal("Read")
    .state("Open", Schema.String, ["Read"])
    .exit("Read")
    .start("Open") {}
  const notice = Notice.implement({ Open: Notice.wait("Open", { Read: ({ to }) => to.Read() }) })
  class Recall extends Workflow.durable("Recall", { timeout: "1 day" })
    .state("Send", Schema.Array(Schema.String), ["Sent"])
    .exit("Sent", Schema.Array(Schema.String))
    .start("Send") {}
  const recall = Recall.implement({
    Send: Recall.forEach(
      "Send",
      ({ payload }) => payload,
      ({ item, run }) => Durable.start(Notice, item, { id: run.idempotencyKey })
    ).join(Join.all, ({ results, to }) => to.Sent(results))
  })
  const journal = newJournal()
  const notices = await open(notice, { journal })
  const recalls = await open(recall, { journal, provide: [notices.layer] })
  const { payload: ids } = await recalls.wait(await recalls.start(["a", "b"]))
  await recalls.close()
  await notices.close()
  await using restarted = await open(notice, { journal })
  expect(ids.length).toEqual(2)
  for (const id of ids) {
    await restarted.signal(id, { signal: "Read" })
    expect((await restarted.wait(id))._tag).toEqual("Read")
  }
})

it("instances whose count is known at design time or at run time (13, 14): a forEach waits for them all", async () => {
  class Batch extends Workflow.durable("Batch", { timeout: "1 day" })
    .state("Fixed", Schema.Array(Schema.Int), ["Given"])
    .state("Given", Schema.Array(Schema.Int), ["Done"])
    .exit("Done")
    .start("Fixed") {}
  const batch = Batch.implement({
    Fixed: Batch.forEach(
      "Fixed",
      () => [1, 2],
      ({ item, run }) => work("fixed", item, run)
    ).join(Join.all, ({ payload, to }) => to.Given(payload)),
    Given: Batch.forEach(
      "Given",
      ({ payload }) => payload,
      ({ item, run }) => work("given", item, run)
    ).join(Join.all, ({ to }) => to.Done())
  })
  await toPromise(Testing.runDurable(batch, [3, 1, 2]))
  expect(trace).toEqual(["fixed 0-1", "fixed 0-2", "given 2-3", "given 2-4", "given 2-5"])
  assertSurvives(await toPromise(Testing.crashes(batch, [3, 1, 2], { reset, effects })))
})

it("instances whose count is unknown (15): each item of a Stream starts when it arrives", async () => {
  class Batch extends Workflow.durable("Batch", { timeout: "1 day" })
    .state("Do", Schema.Void, ["Done"])
    .exit("Done", Schema.Int)
    .start("Do") {}
  const arrivals = Stream.make(9, 5, 1).pipe(
    Stream.rechunk(1),
    Stream.tap(() => Effect.sleep("1 second"))
  )
  const batch = Batch.implement({
    Do: Batch.forEach(
      "Do",
      () => arrivals,
      ({ item, run }) => work(`job${item}`, item, run)
    )
      .journal(Schema.String)
      .join(Join.all, ({ results, to }) => to.Done(results.length))
  })
  await toPromise(Testing.runDurable(batch, undefined))
  expect(trace).toEqual(["job1 3-4", "job5 2-7", "job9 1-10"])
  assertSurvives(await toPromise(Testing.crashes(batch, undefined, { reset, effects })))
})

it("instances whose count is unknown (15): items that a signal adds run in the next round", async () => {
  class Batch extends Workflow.durable("Batch", { timeout: "1 day" })
    .store({ added: Schema.Array(Schema.Int) }, { added: [] })
    .signal("Add", Schema.Int)
    .state("Do", Schema.Array(Schema.Int), ["Do", "Done"])
    .exit("Done")
    .start("Do") {}
  const batch = Batch.implement({
    Do: Batch.forEach(
      "Do",
      ({ payload }) => payload,
      ({ item, run }) => work(`job${item}`, item, run)
    )
      .journal(Schema.String)
      .join(Join.all, function* ({ store, to }) {
        const added = yield* store.modify("added", (added) => [added, []])
        return added.length > 0 ? to.Do(added) : to.Done()
      })
      .on({ Add: ({ signal, stay, store }) => Effect.as(store.append("added", signal), stay()) })
  })
  const signals = [{ at: "2 seconds", signal: "Add", payload: 3 }] as const
  await toPromise(Testing.runDurable(batch, [1, 5], { signals }))
  expect(trace).toEqual(["job1 0-1", "job5 0-5", "job3 5-8"])
  const report = await toPromise(Testing.crashes(batch, [1, 5], { signals, reset, effects }))
  expect(report.effects).toEqual(["job1", "job3", "job5"])
  assertSurvives(report)
})

it("dynamic partial join (36): independent runs report back until there is enough", async () => {
  class Move extends Workflow.durable("Move", { timeout: "1 day" })
    .signal("Add", Schema.Int)
    .signal("Arrived", Schema.Int)
    .state("Collect", Schema.Int, ["Collect", "Enough"])
    .exit("Enough", Schema.Int)
    .start("Collect") {}
  class Truck extends Workflow.durable("Truck", { timeout: "1 day" })
    .state("Drive", Schema.Struct({ move: Schema.String, tons: Schema.Int }), ["Done"])
    .exit("Done")
    .start("Drive") {}
  const truck = Truck.implement({
    *Drive({ payload: { move, tons }, run, to }) {
      yield* work(`truck${tons}`, tons, run)
      yield* Durable.signal(Move, move, { signal: "Arrived", payload: tons, id: run.id }).pipe(
        Effect.catchTag("RunNotFound", () => Effect.void)
      )
      return to.Done()
    }
  })
  const move = Move.implement({
    Collect: Move.wait("Collect", {
      Add: ({ run, signal, stay }) =>
        Effect.as(Durable.start(Truck, { move: run.id, tons: signal }, { id: run.idempotencyKey }), stay()),
      Arrived: ({ payload, signal, to }) =>
        payload + signal >= 10 ? to.Enough.after("2 minutes", payload + signal) : to.Collect(payload + signal)
    })
  })
  const signals = [4, 60, 7].map((payload, index) => ({ at: 1000 * (index + 1), signal: "Add" as const, payload }))
  const report = await toPromise(
    Testing.crashes(move, 0, { signals, reset, effects, process: [Durable.client(Move), Durable.layer(truck)] })
  )
  expect(report).toMatchObject({ run: { payload: 11 }, effects: ["truck4", "truck60", "truck7"] })
  assertSurvives(report)
})

it("thread merge and thread split (41, 42): the states between them become a child workflow", async () => {
  class Batch extends Workflow.durable("Batch", { timeout: "1 day" })
    .state("Do", Schema.Void, ["Done"])
    .exit("Done")
    .start("Do") {}
  const batch = Batch.implement({
    Do: Batch.forEach(
      "Do",
      () => [1, 2, 3],
      Workflow.call(Job, () => 2)
    ).join(Join.all, ({ run, to }) => Effect.as(work("merged", 1, run), to.Done()))
  })
  await toPromise(Testing.runDurable(batch, undefined, { process: Durable.layer(job) }))
  expect(trace).toEqual(["job2 0-2", "job2 0-2", "job2 0-2", "merged 2-3"])
  assertSurvives(await toPromise(Testing.crashes(batch, undefined, { reset, effects, process: Durable.layer(job) })))
})
