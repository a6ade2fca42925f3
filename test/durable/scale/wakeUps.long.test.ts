/** Workers look only at the workflows that an event concerns, but must still miss none. */
import { PgClient } from "@effect/sql-pg"
import { Effect, Latch, Layer, Redacted } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import { open } from "sluice/promise"
import { expect, it } from "vitest"
import * as z from "zod"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { closeLater, defineOrder, go, type JournalLayer, openClient, openWorker, range } from "./application.ts"
import { databasesOfTests } from "./databases.ts"

const newDatabase = databasesOfTests()

const wrap = (inner: JournalLayer, overrides: (journal: Journal) => Partial<Journal>): JournalLayer =>
  Layer.provide(
    Layer.effect(
      Journal,
      Effect.map(Journal, (journal) => ({ ...journal, ...overrides(journal) }))
    ),
    inner
  )

it("a client signals a run that its own open transaction has changed, without waiting for itself", async () => {
  const db = await newDatabase()
  const [worker] = await openWorker(db.journal(), 1)
  const [web] = await openClient(db.journal(), 1)
  await worker!.start("wait", { id: "o" })
  await db.until("status = 'waiting'")
  await web!.pause("o")
  await db.until("status = 'paused'")
  const { Order } = defineOrder("W0")
  const resumeAndSignal = PgClient.PgClient.use((sql) =>
    sql.withTransaction(
      Effect.andThen(
        Durable.resume(Order, "o"),
        Effect.promise(() => web!.signal("o", go))
      )
    )
  )
  const live = Durable.client(Order).pipe(
    Layer.provide(PostgresJournal.layer()),
    Layer.provideMerge(PgClient.layer({ url: Redacted.make(db.url) }))
  )
  await Effect.runPromise(Effect.provide(resumeAndSignal, live))
  await db.until("status = 'done'")
})

it("one transaction starts and signals runs of several workflows", async () => {
  const db = await newDatabase()
  const workers = await openWorker(db.journal(), 6)
  for (const worker of workers.slice(3, 5)) await worker.start("wait", { id: "o" })
  await db.until("status = 'waiting'", 2)
  const webs = (await openClient(db.journal(), 6)).map((web) => web.with({ transaction: db.client }))
  await db.quiet()
  await db.sql("begin; savepoint first")
  await webs[0]!.start("ship")
  await db.sql("rollback to first")
  for (const web of webs.slice(0, 3)) await web.start("ship")
  for (const web of webs.slice(3, 5)) await web.signal("o", go)
  await webs[5]!.signal("o", { ...go, start: { input: "wait" } })
  await db.sql("commit")
  await db.until("status = 'done'", 6)
})

it("a delayed start is not forgotten if it shares a write with an immediate one", async () => {
  const db = await newDatabase()
  await openWorker(db.journal(), 2)
  const [web] = await openClient(db.journal(), 1)
  await db.quiet()
  await Promise.all([web!.start("wait"), web!.start("ship", { at: new Date(Date.now() + 300) })])
  await db.until("status = 'done'")
})

it("a worker claims due runs while it is still reading the runs that another has blocked", async () => {
  const db = await newDatabase()
  const [failing] = await openWorker(db.journal(), 1)
  let reads = 0
  const slowly = wrap(db.journal(), ({ list }) => ({
    list: (filter, ...rest) => {
      if (filter.workflow === undefined) reads++
      return Effect.delay(list(filter, ...rest), 100)
    }
  }))
  await openWorker(slowly, 2)
  const [, web] = await openClient(db.journal(), 2)
  await db.quiet()
  await Promise.all(range(300).map(() => failing!.start("block")))
  await db.until("status = 'blocked'", 300)
  await web!.start("ship")
  await db.until("status = 'done'")
  expect(reads).toBeLessThan(300)
})

it.each(["is full", "is finishing a step before it closes", "has closed only this workflow"])(
  "another worker takes over the timer of one that %s",
  async (condition) => {
    class Job extends Workflow.durable("Job", { timeout: Infinity })
      .state("Work", z.boolean(), ["Done"])
      .exit("Done")
      .start("Work") {}
    const finished = Latch.makeUnsafe()
    const job = Job.implement({
      Work: ({ payload, to }) =>
        payload ? Effect.as(finished.await, to.Done()) : Effect.succeed(to.Done.after("2 seconds"))
    })
    const db = await newDatabase()
    const concurrency = condition === "is full" ? 1 : 10
    const openJobs = async (journal: JournalLayer) =>
      closeLater(await open(job, { journal, concurrency, logger: false }))
    const journal = db.journal()
    await openWorker(journal, 1)
    const [first] = [await openJobs(wrap(journal, () => ({}))), await openJobs(db.journal())]
    await db.quiet()
    await first.start(false)
    await db.until("owner is null")
    if (condition.startsWith("is")) await first.start(true)
    const closing = condition === "is full" || first.close()
    await db.until("status = 'done'").finally(() => finished.openUnsafe())
    await closing
  }
)

it.each(["sessions", "no sessions"])(
  "new code rescues a run whose process was killed after blocking it (with %s)",
  async (kind) => {
    const db = await newDatabase()
    const journal = () => db.journal({ sessions: kind === "sessions" })
    await openWorker(journal(), 3)
    const [, web] = await openClient(journal(), 2)
    await web!.start("new", { id: "o", at: new Date(Date.now() + 86_400_000) })
    await db.quiet()
    // This is the last write of the old process, which then never shuts down.
    const change = {
      i: 0,
      run: 1,
      seq: 0,
      mark: "old",
      expected: ["waiting"],
      status: "blocked",
      since: Date.now(),
      parks: true,
      reason: "unreadable"
    }
    expect(await db.sql(`select written from sluice_write(99, '[${JSON.stringify(change)}]')`)).toEqual([
      { written: [0] }
    ])
    await db.until("status = 'done'")
  }
)

it("an old worker that stops also wakes the runs of one that never does", async () => {
  const db = await newDatabase()
  let isKilled = false
  const [stopping] = await openWorker(db.journal(), 1)
  const mortal = wrap(db.journal(), ({ take }) => ({
    take: (...args) => (isKilled ? Effect.succeed([]) : take(...args))
  }))
  const [killed] = await openWorker(mortal, 1)
  await db.quiet()
  await openWorker(db.journal(), 1, { hasTimer: true })
  await db.quiet()
  await killed!.start("wait")
  await db.until("status = 'waiting'")
  isKilled = true
  await stopping!.close()
  await db.until("wake_at - since between 80000000 and 86400000")
})
