/** The cost of an event does not grow with the workflows and runs that it does not concern. */
import { Effect } from "effect"
import { Workflow } from "sluice"
import { open } from "sluice/promise"
import { expect, it } from "vitest"
import * as z from "zod"
import { deleteRuns } from "../../../src/durable/client/deleteRuns.ts"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { purgeBatch } from "../../support/purge.ts"
import { closeLater, eventually, go, makeTree, openClient, openWorker, range, Tree } from "./application.ts"
import { databasesOfTests } from "./databases.ts"

const newDatabase = databasesOfTests()

const searches = "sluice_take|earliest"

class Payment extends Workflow.durable("Payment", { timeout: "1 day" })
  .tag("customer", z.string(), { concurrency: 1 })
  .state("Book", z.string(), ["Done"])
  .exit("Done")
  .start("Book") {}

const payment = Payment.implement({ Book: ({ to }) => to.Done() })

it.each([true, false])(
  "workers with 50 workflows search no more for an event than those with one (sessions: %s)",
  async (sessions) => {
    const measure = async (workflows: number) => {
      const db = await newDatabase()
      const journals = range(2).map(() => db.journal({ sessions }))
      const workers = (await Promise.all(journals.map((journal) => openWorker(journal, workflows)))).flat()
      const payments = closeLater(
        await open(payment, { journal: journals[0]!, tags: ({ input }) => ({ customer: input }) })
      )
      const web = (await openClient(db.journal(), 1))[0]!
      for (const i of range(30)) await web.start("wait", { id: `w${i}` })
      await db.until("status = 'waiting'", 30)
      await db.quiet()
      const inTransaction = async (work: (runs: ReturnType<typeof web.with>) => Promise<string>) => {
        await db.sql("begin")
        return work(web.with({ transaction: db.client })).finally(() => db.sql("commit"))
      }
      const signal = (runs: Pick<typeof web, "signal">, id: string) => runs.signal(id, go).then(() => id)
      const events: Record<string, (round: number) => Promise<string>> = {
        signal: (i) => signal(web, `w${i}`),
        "signal in a transaction": (i) => inTransaction((runs) => signal(runs, `w${15 + i}`)),
        ...(sessions && {
          start: () => web.start("ship"),
          "start in a transaction": () => inTransaction((runs) => runs.start("ship")),
          timer: () => web.start("ship", { at: new Date(Date.now() + 50) }),
          "queued run": () => payments.start("ann")
        })
      }
      const costs: Record<string, number> = {}
      for (const [name, event] of Object.entries(events))
        costs[name] = await db.typicalBuffers(
          async (i) => db.until(`id = '${await event(i)}' and status = 'done'`),
          searches
        )
      await Promise.all([...workers, payments].map((runs) => runs.close()))
      return costs
    }
    const [few, many] = [await measure(1), await measure(50)]
    // One search of all workflows costs at least 250 buffers.
    for (const [name, buffers] of Object.entries(many)) expect(buffers, name).toBeLessThan(few[name]! + 200)
  }
)

it("a signal or a start from a web process costs under 900 buffers with ten workers", async () => {
  const db = await newDatabase()
  for (const _ of range(10)) await openWorker(db.journal(), 10)
  const web = (await openClient(db.journal(), 1))[0]!
  await db.quiet()
  const start = await db.typicalBuffers((i) =>
    web.start("wait", { id: `o${i}` }).then(() => db.until("status = 'waiting'", i + 1))
  )
  const signal = await db.typicalBuffers((i) => web.signal(`o${i}`, go).then(() => db.until("status = 'done'", i + 1)))
  expect(Math.max(start, signal)).toBeLessThan(900)
})

it("a blocked run costs another worker two reads", async () => {
  const db = await newDatabase()
  const failing = (await openWorker(db.journal(), 1))[0]!
  await openWorker(db.journal(), 50)
  await db.quiet(600)
  const { statements } = await db.cost(
    async () => {
      await Promise.all(range(100).map(() => failing.start("block")))
      await db.until("status = 'blocked'", 100)
    },
    { only: "sluice_load|as share" }
  )
  expect(statements / 100).toBeLessThan(3)
})

it("a backlog of many workflows is claimed by priority and age, and only the claimed runs are locked", async () => {
  const db = await newDatabase()
  const webs = await openClient(db.journal(), 10)
  await Promise.all(range(2000).map((i) => webs[i % 10]!.start("ship", { priority: i % 7 < 2 && i % 10 > 4 ? 1 : 3 })))
  const expected = await db.sql("select id from sluice_run order by priority, wake_at, n")
  const served = Object.fromEntries(range(10).map((i) => [`W${i}`, [1]]))
  const taken: Array<{ id: string }> = []
  const takeAll = Effect.gen(function* () {
    const journal = yield* Journal
    yield* journal.own(() => {})
    for (const _ of range(40)) for (const { id } of yield* journal.take(served, Date.now(), 50)) taken.push({ id })
  })
  const { wal } = await db.cost(() => Effect.runPromise(Effect.provide(Effect.scoped(takeAll), db.journal())), {
    only: "sluice_take"
  })
  expect(taken).toEqual(expected)
  expect(wal / 2000).toBeLessThan(12)
})

it("a backlog does not pile up in memory, and every workflow gets its turn", async () => {
  const db = await newDatabase()
  const webs = await openClient(db.journal(), 10)
  await Promise.all(range(5000).map((i) => webs[i % 10]!.start("ship")))
  await openWorker(db.journal(), 10)
  let held = 0
  await eventually(async () => {
    held = Math.max(held, await db.runs("owner is not null"))
    return (await db.runs("status = 'done'")) === 5000
  }, 300_000)
  expect(held).toBeLessThan(2000)
})

it("a rolling deploy does not wake the runs that the new handlers have seen", async () => {
  const db = await newDatabase()
  const old = (await Promise.all(range(4).map(() => openWorker(db.journal(), 1)))).flat()
  await Promise.all(range(50).map(() => old[0]!.start("wait")))
  await db.until("status = 'waiting'", 50)
  await db.quiet()
  const { rows } = await db.cost(
    async () => {
      for (const worker of old) {
        await openWorker(db.journal(), 1, { hasTimer: true })
        await db.quiet()
        await worker.close()
      }
      await db.until("wake_at - since between 80000000 and 86400000", 50)
    },
    { only: "sluice_take" }
  )
  // An old worker may win the first claim.
  expect(rows).toBeLessThanOrEqual(100)
})

it("a worker's start after an unreadable signal loads only that signal's run", async () => {
  const db = await newDatabase()
  const web = (await openClient(db.journal(), 1))[0]!
  await Promise.all(range(300).map((i) => web.start("wait", { id: `o${i}` })))
  await web.signal("o0", go)
  await db.sql(`update sluice_message set payload = '"one"'`)
  const [first] = await openWorker(db.journal(), 1)
  await db.until("status = 'waiting'", 300)
  await first!.close()
  expect(await db.sql("select distinct run from sluice_part where kind = 'aside'")).toHaveLength(1)
  expect((await db.cost(() => openWorker(db.journal(), 1), { only: "sluice_load" })).rows).toBeLessThan(20)
})

it("retention does not read the kept children again for each batch, and deletes them after their parent", async () => {
  const db = await newDatabase()
  const web = (await openClient(db.journal(), 1))[0]!
  await Promise.all(range(2501).map(() => web.start("ship")))
  await db.sql(
    "update sluice_run set status = 'done', since = n, wake_at = null, caller = case when n <= 2000 then 2501 end"
  )
  await db.sql("analyze")
  const purging = Effect.gen(function* () {
    const journal = yield* Journal
    const purge = (limit: number) => Effect.runPromise(purgeBatch(journal, "W0", "done", 9999, limit))
    const buffers = () => Effect.promise(async () => (await db.cost(() => purge(1))).buffers)
    const [first, second] = [yield* buffers(), yield* buffers()]
    expect(second).toBeLessThan(first / 2)
    expect(yield* Effect.promise(() => purge(5000))).toBe(2499)
  })
  await Effect.runPromise(Effect.provide(purging, db.journal()))
})

it("a purge looks for the descendants of many runs in one statement", async () => {
  const db = await newDatabase()
  const webs = await openClient(db.journal(), 10)
  await Promise.all(range(500).map((i) => webs[i % 10]!.start("ship")))
  await db.sql("update sluice_run set status = 'done', since = 1, wake_at = null")
  const purging = Journal.use((journal) =>
    Effect.flatMap(journal.list({}, undefined, 500), (runs) => deleteRuns(journal, runs))
  )
  const { statements } = await db.cost(() => Effect.runPromise(Effect.provide(purging, db.journal())))
  expect(await db.runs("true")).toBe(0)
  expect(statements).toBeLessThan(100)
})

it("a child does not load its parent's record of its siblings", async () => {
  const db = await newDatabase()
  const trees = closeLater(
    await open(
      makeTree(() => {}),
      { journal: db.journal(), logger: false, shutdownTimeout: 0 }
    )
  )
  await trees.start({ depth: 1, width: 50 })
  await db.until("place = 'Hold'", 50)
  const reading = Journal.use((journal) => Effect.all([journal.shortcuts!.ancestry(1, false), journal.list({}, 2, 1)]))
  const [[brief], [whole]] = await Effect.runPromise(Effect.provide(reading, db.journal()))
  expect(whole!.parts.length).toBeGreaterThanOrEqual(50)
  expect(brief).toMatchObject({ id: whole!.id, parts: [] })
})

it.each(["goes on", "is cancelled"])(
  "a step below 60 ancestors checks them all in a few statements (the root %s)",
  async (root) => {
    const db = await newDatabase()
    let steps = 0
    const openTrees = async () =>
      closeLater(
        await open(
          makeTree(() => steps++),
          { journal: db.journal(), logger: false, shutdownTimeout: 0 }
        )
      )
    const first = await openTrees()
    await first.start({ depth: 60, width: 1 }, { id: "root" })
    await db.until("place = 'Hold'", 1, 300_000)
    await first.close()
    // No process has this version, so only the last child is ever loaded.
    await db.sql("update sluice_run set version = 9 where place <> 'Hold'")
    const web = closeLater(await open.client(Tree, { journal: db.journal() }))
    if (root === "is cancelled")
      await db.sql("insert into sluice_message (run, kind, name, payload, at) values (1, 'cancel', '', 'null', 1)")
    await openTrees()
    await db.quiet()
    const [{ id }] = await db.sql("select id from sluice_run where place = 'Hold'")
    const { statements } = await db.cost(async () => {
      await web.signal(id, go)
      await db.until("version = 1 and owner is null and status in ('done', 'running')")
    })
    expect(steps).toBe(root === "goes on" ? 1 : 0)
    expect(statements).toBeLessThan(50)
  }
)

it("the dashboard loads one page of runs for 50 workflows, and its pages show each run once", async () => {
  const db = await newDatabase()
  const [hidden, web, ...workflows] = await openClient(db.journal(), 51)
  for (const i of range(120)) await [web!, ...workflows][i % 50]!.start("ship", { id: `shown-${i}` })
  await Promise.all(range(300).map(() => hidden!.start("ship")))
  const handler = web!.handler({ page: "/runs", workflows, authorize: () => true })
  for (const query of ["", "?status=running", "?search=shown-", "?state=Charge"]) {
    const ids: Array<string> = []
    for (let path: string | undefined = `/runs${query}`; path !== undefined;) {
      let page = ""
      const { rows, statements } = await db.cost(
        async () => {
          page = await (await handler(new Request(`http://localhost${path}`))).text()
        },
        { only: "sluice_load", settleMillis: 4 }
      )
      // A list by state also loads each workflow's newest run, to see whether a newer version may have renamed the state.
      const newestRuns = query.includes("state") ? 50 : 0
      // A filter's counts and bulk actions need all its matches, which the workflows also load together.
      const [matchLoads, matches] = query === "" ? [0, 0] : [2, 120]
      expect(statements).toBe(1 + newestRuns + matchLoads)
      expect(rows).toBeLessThanOrEqual(51 + newestRuns + matches)
      expect(page).toContain(" 120</a>")
      ids.push(...new Set(page.match(/shown-\d+/g)))
      path = /rel="next" href="([^"]+)"/.exec(page)?.[1]?.replaceAll(/&(amp|#38);/g, "&")
    }
    expect(ids).toEqual(range(120).map((i) => `shown-${119 - i}`))
  }
})
