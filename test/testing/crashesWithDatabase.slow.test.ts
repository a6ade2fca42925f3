/** A simulated crash rolls back the open transaction of `SqliteJournal.sqlClient`, as a real database would. */
import { join } from "node:path"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, Schema } from "effect"
import { SqlClient, type SqlError } from "effect/sql"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Testing from "sluice/testing"
import { newFolder } from "../durable/files.ts"

/** Like an application's repository, this service keeps the client that it was built with. */
class Sales extends Context.Service<
  Sales,
  { readonly add: Effect.Effect<unknown, SqlError.SqlError>; readonly count: Effect.Effect<number> }
>()("Sales") {}

const salesIn = (filename: () => string) =>
  Layer.effect(
    Sales,
    Effect.gen(function* () {
      const sql = yield* SqlClient.SqlClient
      yield* sql`create table if not exists sales (n integer)`
      const count = Effect.orDie(Effect.map(sql`select * from sales`, (rows) => rows.length))
      return { add: sql`insert into sales values (1)`, count }
    })
  ).pipe(Layer.provideMerge(Layer.suspend(() => SqliteJournal.sqlClient({ filename: filename() }))), Layer.orDie)

const world = salesIn(() => ":memory:")
const add = Sales.use(({ add }) => add)
const addTwo = Effect.all([add, Effect.sleep("1 second"), add])
const effects = Sales.use(({ count }) => count)

const rowCounts = ({ crashes }: { readonly crashes: ReadonlyArray<{ readonly effects: number }> }) =>
  [...new Set(crashes.map(({ effects }) => effects))].toSorted()

class Sale extends Workflow.durable("Sale", { timeout: "1 hour" })
  .state("Record", Schema.Void, ["Recorded"])
  .exit("Recorded")
  .start("Record") {}

const once = Sale.implement({
  Record: Sale.task(
    "Record",
    Durable.once(({ to }) => Effect.as(addTwo, to.Recorded()))
  )
})

class Day extends Workflow.durable("Day", { timeout: "1 hour" })
  .state("Sell", Schema.Void, ["Close"])
  .state("Close", Schema.Void, ["Sold"])
  .exit("Sold", Schema.String)
  .start("Sell") {}

const day = Day.implement({
  Sell: Day.forEach(
    "Sell",
    () => ["a", "b", "c"],
    Workflow.call(Sale, () => undefined),
    { name: ({ item }) => item }
  ).join(Join.all, ({ to }) => to.Close()),
  Close: ({ to }) => to.Sold("real")
})

describe("a correct workflow survives every crash", () => {
  it.live("`once` writes its rows exactly once", () =>
    Effect.gen(function* () {
      const report = yield* Testing.crashes(once, undefined, { world, effects })
      Testing.assertSurvives(report)
      assert.deepStrictEqual([report.outcome?._tag, rowCounts(report)], ["Recorded", [2]])
    })
  )

  it.live("`once` also does so if each process has its own connection to a file", () =>
    Effect.gen(function* () {
      const folder = yield* newFolder
      let runs = 0
      const sales = salesIn(() => join(folder, `${runs}.db`))
      const options = { process: sales, reset: () => runs++, effects: Effect.provide(effects, sales) }
      const report = yield* Testing.crashes(once, undefined, options)
      Testing.assertSurvives(report)
      assert.deepStrictEqual([report.outcome?._tag, rowCounts(report)], ["Recorded", [2]])
    })
  )

  it.live("children wait for each other's transactions, and the application's group leaves the stubs in place", () =>
    Effect.gen(function* () {
      const process = Durable.group().add(day).add(once).layer()
      const report = yield* Testing.crashes(day, undefined, {
        world,
        effects,
        process,
        stubs: { Close: ({ to }) => to.Sold("stub") }
      })
      Testing.assertSurvives(report)
      assert.deepStrictEqual([report.outcome?.payload, rowCounts(report)], ["stub", [6]])
    })
  )
})

describe("a workflow that can write twice is caught", () => {
  it.live("a plain insert is repeated", () =>
    Effect.gen(function* () {
      const plain = Sale.implement({ Record: ({ to }) => Effect.as(add, to.Recorded()) })
      const report = yield* Testing.crashes(plain, undefined, { world, effects })
      assert.throws(() => Testing.assertSurvives(report))
      assert.deepStrictEqual(rowCounts(report), [1, 2])
    })
  )

  it.live("a transaction without `once` is repeated, but half of it is never kept", () =>
    Effect.gen(function* () {
      const transaction = Sale.implement({
        Record: ({ to }) => SqlClient.SqlClient.use((sql) => Effect.as(sql.withTransaction(addTwo), to.Recorded()))
      })
      assert.deepStrictEqual(rowCounts(yield* Testing.crashes(transaction, undefined, { world, effects })), [2, 4])
    })
  )

  it.live("a crash still runs none of the workflow's finalizers", () =>
    Effect.gen(function* () {
      const locking = Sale.implement({
        Record: ({ to }) =>
          Effect.acquireUseRelease(
            add,
            () => Effect.succeed(to.Recorded()),
            () =>
              SqlClient.SqlClient.use((sql) => Effect.orDie(sql`delete from sales where rowid = last_insert_rowid()`))
          )
      })
      assert.deepStrictEqual(rowCounts(yield* Testing.crashes(locking, undefined, { world, effects })), [0, 1])
    })
  )
})
