/**
 * One process serves entities, children, polls, a schedule and a rate for each visitor, for 60 virtual days. Once
 * retention applies, neither the journal nor the heap may grow.
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { expect, it } from "@effect/vitest"
import { Clock, Effect, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Guard from "sluice/guard"
import * as Observer from "sluice/observer"
import * as Scheduler from "sluice/scheduler"
import { onTestFinished } from "vitest"
import { recordProblems } from "../../support/faults.ts"
import { heapInUse } from "../../support/memory.ts"
import { patientClock } from "../../support/processes.ts"
import { sweepsRateLimits } from "../../support/rates.ts"

const hourMillis = 3_600_000

class Operation extends Workflow.durable("Operation", { timeout: "1 day" })
  .state("Submit", Schema.String, ["Await"])
  .state("Await", Schema.Number, ["Done"])
  .exit("Done", Schema.Void, { final: true })
  .start("Submit") {}

const cloudRate = Guard.sharedRate("cloud", ({ payload }: { readonly payload: string }) => ({
  tenant: payload,
  limits: { calls: { limit: 600, window: "1 minute" } }
}))

const operation = Operation.implement({
  Submit: Operation.task("Submit", ({ to }) =>
    Effect.map(Clock.currentTimeMillis, (now) => to.Await(now + hourMillis / 2))
  )
    .guard(cloudRate)
    .undo(() => Effect.void),
  Await: Operation.poll(
    "Await",
    ({ payload, pending, to }) => Effect.map(Clock.currentTimeMillis, (now) => (now < payload ? pending : to.Done())),
    { schedule: "15 minutes" }
  )
})

class Cluster extends Workflow.durable("Cluster", { timeout: Infinity })
  .store({ finished: Schema.Int }, { finished: 0 })
  .signal("Resize", Schema.String, { reply: Schema.Boolean, early: "keep" })
  .signal("Backup")
  .state("Idle", Schema.Void, ["Resize", "Backup"])
  .state("Resize", Schema.String, ["Record"])
  .state("Backup", Schema.Void, ["Record"])
  .state("Record", Schema.Void, ["Idle"], { final: true })
  .start("Idle") {}

const cluster = Cluster.implement({
  Idle: Cluster.wait("Idle", {
    Resize: ({ signal, to }) => to.Resize(signal).reply(true),
    Backup: ({ to }) => to.Backup()
  }),
  Resize: Cluster.task(
    "Resize",
    Workflow.call(Operation, ({ payload }) => payload, { Done: ({ to }) => to.Record() })
  ).on({ Resize: ({ stay }) => stay(false) }),
  Backup: Cluster.forEach(
    "Backup",
    () => ["data", "log"],
    Workflow.call(Operation, ({ item }) => item)
  ).join(Join.all, ({ to }) => to.Record()),
  Record: ({ store, to }) =>
    Effect.as(
      store.update("finished", (count) => count + 1),
      to.Idle()
    )
})

class Watch extends Workflow.durable("Watch", { timeout: Infinity }).state("Ask", Schema.Void, ["Ask"]).start("Ask") {}

const watch = Watch.implement({
  Ask: Watch.poll("Ask", ({ pending, run, to }) => (run.id === "endless" ? pending : to.Ask.after("1 hour")), {
    schedule: "1 hour"
  })
})

const clusterIds = ["a", "b", "c", "d"]

class Nightly extends Workflow.durable("Nightly", { timeout: "1 day" })
  .state("Send", Schema.Void, ["Sent"])
  .exit("Sent")
  .start("Send") {}

const nightly = Nightly.implement({
  Send: ({ run, to }) =>
    Effect.as(
      Effect.forEach(clusterIds, (id) => Cluster.signal(id, "Backup", undefined, { id: run.id })),
      to.Sent()
    )
})

class Jobs extends Scheduler.define("Jobs", { nightly: Scheduler.job(Nightly, { cron: "0 2,14 * * *" }) }) {}

const group = Durable.group()
  .add(cluster, { keep: { visits: 10 } })
  .add(operation, { keep: { done: "2 days", withParent: false } })
  .add(watch, { keep: { visits: 10 } })
  .add(nightly, { keep: { done: "2 days" } })

const visitorRate = Guard.rateLimiter({ key: (visitor: string) => visitor, limit: 10, window: "1 minute" })

/** SQLite writes in a later turn of the event loop, which the test clock does not wait for. */
const settle = Effect.replicateEffect(
  Effect.promise(() => new Promise(setImmediate)),
  10
)

const serveHour = Effect.fnUntraced(function* (hour: number) {
  for (let n = 0; n < 50; n++) yield* visitorRate(Effect.void, `visitor-${sweepsRateLimits ? hour : 0}-${n}`)
  // The second command of each pair finds its cluster busy.
  for (const id of hour % 6 === 0 ? clusterIds : [])
    for (const ticket of [`${id}-${hour}`, `${id}-${hour}-again`])
      yield* Effect.forkChild(Cluster.signal(id, "Resize", ticket, { id: ticket }))
  yield* Effect.replicateEffect(Effect.andThen(settle, TestClock.adjust("10 minutes")), 6)
})

const measureTables = (filename: string) => {
  const db = new DatabaseSync(filename, { readOnly: true })
  const sizes = db
    .prepare("select name from sqlite_schema where type = 'table'")
    .all()
    .map(({ name }) => {
      const rows = db.prepare(`select * from ${name}`).all()
      return { name, rows: rows.length, bytes: JSON.stringify(rows).length }
    })
  db.close()
  return sizes
}

it.live("the journal and the heap are no larger on day 60 than on day 20", () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-sixty-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [filename, log] = [join(folder, "runs.db"), recordProblems()]
  const live = Layer.mergeAll(
    Jobs.layer({ history: 10 }),
    Durable.metrics(Cluster, { every: "1 hour" }),
    Guard.layer()
  ).pipe(
    Layer.provideMerge(group.layer({ shutdownTimeout: 0 })),
    Layer.provide([SqliteJournal.layer({ filename }), Observer.layer(() => Effect.void)]),
    Layer.provideMerge(Layer.merge(patientClock, log.layer))
  )
  const serveDays = Effect.fnUntraced(function* (from: number, to: number) {
    for (let hour = 24 * from; hour < 24 * to; hour++) yield* serveHour(hour)
    return { tables: measureTables(filename), heap: heapInUse() }
  })
  return Effect.gen(function* () {
    for (const id of clusterIds) yield* Durable.start(Cluster, undefined, { id })
    for (const id of ["endless", "looping"]) yield* Durable.start(Watch, undefined, { id })
    const early = yield* serveDays(0, 20)
    const late = yield* serveDays(20, 60)
    expect(log.lines).toEqual([])
    for (const id of clusterIds) expect((yield* Durable.get(Cluster, id)).store.finished).toBe(6 * 60)
    // The numbers in ids and keys gain a digit.
    const grown = late.tables.filter(
      ({ bytes, rows }, index) => rows > early.tables[index]!.rows + 5 || bytes > 1.1 * early.tables[index]!.bytes + 100
    )
    expect(grown).toEqual([])
    expect(late.heap - early.heap).toBeLessThan(2_000_000)
  }).pipe(Effect.provide(live))
})
