/** Checks that PostgreSQL searches the runs with the right index, whatever its statistics say. */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { purgeBatch } from "../../support/purge.ts"
import { eventually } from "./application.ts"
import { databasesOfTests } from "./databases.ts"
import { type Database, fill, openWorker, statistics } from "./skewed.ts"

const newDatabase = databasesOfTests()

const runCount = 10_000

/** Counts the rows and index entries that `work` reads. A connection reports its counts at the latest when it closes. */
const rowsRead = async ({ sql }: Database, work: () => Promise<unknown>): Promise<number> => {
  const total = async () => {
    await eventually(
      async () => (await sql("select from pg_stat_activity where application_name ~ '^p\\d'")).length === 0
    )
    await sql("select pg_stat_force_next_flush()")
    const [{ rows }] = await sql(`select ((select sum(seq_tup_read) from pg_stat_user_tables)
      + (select sum(idx_tup_read) from pg_stat_user_indexes))::integer as rows`)
    return rows
  }
  const before = await total()
  await work()
  return (await total()) - before
}

const useWorker = async (db: Database) => {
  await using orders = await openWorker(db)
  await orders.wait(await orders.start("new"))
  const large = { customer: "large" }
  const filters = [
    [{}, 20],
    [{ status: "cancelled" }, 20],
    [{ status: "done" }, 20],
    [{ status: "waiting" }, 0],
    [{ state: "Pay" }, 0],
    [{ state: "Paid" }, 20],
    [{ status: "cancelled", tags: large }, 20],
    [{ tags: { customer: "c-7" } }, 10],
    [{ idPrefix: "old-777" }, 11]
  ] as const
  for (const [filter, length] of filters) expect(await orders.list({ ...filter, limit: 20 })).toHaveLength(length)
  await orders.summary()
  await db.quiet()
}

/** The searches of the dashboard, the metrics, a deploy and the deletion of old runs. */
const useJournal = (db: Database) =>
  Effect.gen(function* () {
    const journal = yield* Journal
    expect(yield* journal.counts("Order", ["done", "waiting"], { place: "Pay" })).toEqual({})
    expect(yield* journal.counts("Order", ["done", "cancelled"], { limit: 50 })).toEqual({ done: 50, cancelled: 40 })
    expect(yield* journal.versions("Order", "waiting", 0, 100)).toEqual([])
    expect(yield* journal.backlog("Order", Date.now())).toMatchObject({ length: 0 })
    expect(yield* journal.firstEnd("Order", "failed", 0)).toBeUndefined()
    yield* journal.wakeWaiting({ workflow: "Order", signals: ["Confirm"], states: ["Pay"] }, 0, 0, 100)
    expect(yield* purgeBatch(journal, "Order", "done", Date.now(), 2)).toBe(2)
    yield* journal.remove([500])
  }).pipe(Effect.provide(db.journal()), Effect.runPromise)

it.for(Object.entries(statistics))(
  "a start, lists and a summary together read fewer rows than there are runs (statistics: %s)",
  async ([, steps]) => {
    const db = await newDatabase()
    await fill(db, runCount, steps)
    for (const mode of ["force_custom_plan", "force_generic_plan"]) {
      await db.sql(`alter database ${new URL(db.url).pathname.slice(1)} set plan_cache_mode = ${mode}`)
      expect.soft(await rowsRead(db, () => useWorker(db)), `a worker, ${mode}`).toBeLessThan(runCount)
      expect.soft(await rowsRead(db, () => useJournal(db)), `other searches, ${mode}`).toBeLessThan(runCount / 10)
    }
  }
)
