/** Tests transactions that span both a SQLite journal and the application's own tables. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { assert, it } from "@effect/vitest"
import { Context, Effect, Fiber, Latch, Layer, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Scheduler from "sluice/scheduler"
import { remoteJournal } from "../../../src/durable/backends/cloudflare/remoteJournal.ts"
import { newFile } from "../files.ts"
import { testForeignTransactions } from "./foreignTransactions.ts"
import { newRun, standing } from "./journal.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Approval", Schema.Void)
  .state("Approve", Schema.String, ["Done"])
  .exit("Done", Schema.Number)
  .start("Approve") {}

const order = Order.implement({
  Approve: Order.wait("Approve", {
    *Approval({ to }) {
      const sql = yield* SqlClient.SqlClient
      const rows = yield* Effect.orDie(sql<{ count: number }>`select count(*) as count from orders`)
      return to.Done(rows[0]!.count)
    }
  })
})

/** Calls `program` with the path of a temporary file. */
const withFile = <A, E>(program: (filename: string) => Effect.Effect<A, E>) =>
  Effect.acquireUseRelease(
    Effect.sync(() => mkdtempSync(join(tmpdir(), "sluice-"))),
    (folder) => program(join(folder, "orders.db")),
    (folder) => Effect.sync(() => rmSync(folder, { recursive: true }))
  )

/** Runs `program` with a worker and a SQL client that share a temporary file. */
const overFile = <A, E>(program: Effect.Effect<A, E, Order | SqlClient.SqlClient>) =>
  withFile((filename) => {
    const live = Durable.layer(order).pipe(
      Layer.provideMerge(SqliteJournal.sqlClient({ filename })),
      Layer.provide(SqliteJournal.layer({ filename }))
    )
    return Effect.provide(program, live)
  })

it.live(
  "starts and signals inside a SQLite transaction are committed or rolled back together with the application's own writes",
  () =>
    overFile(
      Effect.gen(function* () {
        const sql = yield* SqlClient.SqlClient
        yield* sql`create table orders (id text primary key)`
        const place = (id: string) =>
          sql.withTransaction(
            Effect.gen(function* () {
              yield* sql`insert into orders values (${id})`
              yield* Durable.start(Order, id, { id })
              yield* Order.signal(id, "Approval")
              if (id === "bad") return yield* Effect.fail("bad" as const)
            })
          )
        assert.strictEqual(yield* Effect.flip(place("bad")), "bad")
        assert.deepStrictEqual(yield* Durable.list(Order), [])
        assert.deepStrictEqual(yield* sql`select * from orders`, [])

        yield* place("o-1")
        assert.deepStrictEqual(yield* Durable.wait(Order, "o-1"), { _tag: "Done", payload: 1 })

        // Inserting a duplicate order fails, so no second run is started.
        const error = yield* Effect.flip(place("o-1"))
        assert.strictEqual(typeof error === "string" ? error : error._tag, "SqlError")
        assert.deepStrictEqual(yield* Durable.counts(Order), { done: 1 })
      })
    )
)

it.live("runs complete while the application makes its own transactions on the journal's SQLite file", () =>
  overFile(
    Effect.gen(function* () {
      const sql = yield* SqlClient.SqlClient
      yield* sql`create table orders (id text primary key)`
      const runs = Effect.forEach(
        Array.from({ length: 20 }, (_, i) => `o-${i}`),
        (id) => Effect.andThen(Durable.start(Order, id, { id }), Order.signal(id, "Approval")),
        { concurrency: "unbounded" }
      )
      const inserts = Effect.forEach(Array.from({ length: 20 }), (_, i) =>
        sql.withTransaction(Effect.andThen(sql`insert into orders values (${i})`, Effect.yieldNow))
      )
      yield* Effect.all([runs, inserts], { concurrency: "unbounded" })
      yield* Effect.forEach(Array.from({ length: 20 }), (_, i) => Durable.wait(Order, `o-${i}`))
      assert.deepStrictEqual(yield* Durable.counts(Order), { done: 20 })
    })
  )
)

class Transfer extends Workflow.define("Transfer")
  .failure(Schema.String)
  .state("Book", Schema.Finite, ["Tell"])
  .state("Tell", Schema.Finite, ["Booked"])
  .exit("Booked", Schema.String)
  .start("Book") {}

it.live("`Durable.once` commits a step's SQL once per run, and rolls the SQL back if the step fails", () =>
  withFile((filename) =>
    Effect.gen(function* () {
      let works = 0
      const Book = Transfer.task(
        "Book",
        Durable.once(function* ({ payload, to }) {
          const sql = yield* SqlClient.SqlClient
          works++
          yield* sql`insert into bookings values (${payload})`
          if (payload < 0) return yield* Effect.fail("too little")
          return to.Tell(payload * 2)
        })
      ).catchTag("SqlError", Effect.die)
      const transfer = Transfer.implement({
        Book,
        Tell: ({ payload, to }) => to.Booked(`${payload}, and ${payload / 14} for us`)
      })
      const sql = yield* SqlClient.SqlClient
      yield* sql`create table bookings (sum integer)`
      // In memory, reusing an id starts a separate run.
      const book = (sum: number) => transfer.run(sum, { id: "t-1" })
      assert.deepStrictEqual(yield* book(7), { _tag: "Booked", payload: "14, and 1 for us" })
      assert.deepStrictEqual(yield* book(7), { _tag: "Booked", payload: "14, and 1 for us" })
      assert.strictEqual(yield* Effect.flip(transfer.run(-1, { id: "t-2" })), "too little")
      assert.deepStrictEqual(yield* sql`select * from bookings`, [{ sum: 7 }, { sum: 7 }])
      assert.strictEqual(works, 3)
    }).pipe(Effect.provide(SqliteJournal.sqlClient({ filename })))
  )
)

testForeignTransactions(
  Effect.map(newFile, (filename) => ({
    journal: SqliteJournal.layer({ filename }),
    client: SqliteJournal.sqlClient({ filename: `${filename}.other` })
  }))
)

it.live("a journal in a Durable Object is not called inside a transaction", () =>
  Effect.gen(function* () {
    const sql = yield* SqlClient.SqlClient
    const journal = remoteJournal(() => assert.fail("the object was called"))
    const writes: ReadonlyArray<Effect.Effect<unknown, unknown>> = [
      journal.create(newRun("o")),
      journal.send({ workflow: "Order", id: "o" }, { kind: "cancel", name: "", payload: "null", at: 0 }),
      journal.revise({ run: 1, seq: 0, standing: standing("running") }, ["failed"])
    ]
    for (const write of writes) assert.include(String(yield* Effect.exit(sql.withTransaction(write))), "cannot join")
  }).pipe(Effect.provide(SqliteJournal.sqlClient({ filename: ":memory:" })))
)

it.live("a journal in memory stands in for one that joins the transaction, as in an application's tests", () =>
  Effect.gen(function* () {
    const sql = yield* SqlClient.SqlClient
    yield* sql.withTransaction(Durable.start(Order, "lamp"))
    assert.lengthOf(yield* Durable.list(Order), 1)
  }).pipe(
    Effect.provide([
      Layer.provide(Durable.client(Order), MemoryJournal.layer),
      SqliteJournal.sqlClient({ filename: ":memory:" })
    ])
  )
)

it.live("a client does not send its statements to the transaction of another file", () =>
  Effect.gen(function* () {
    const [one, other] = yield* Effect.forEach([yield* newFile, yield* newFile], (filename) =>
      Effect.map(Layer.build(SqliteJournal.sqlClient({ filename })), Context.get(SqlClient.SqlClient))
    )
    yield* one!.withTransaction(other!`create table notes (text)`)
    assert.deepStrictEqual(yield* other!`select * from notes`, [])
  })
)

it.live("a fiber that outlives its transaction does not write into a later one", () =>
  overFile(
    Effect.gen(function* () {
      const sql = yield* SqlClient.SqlClient
      const isLater = Latch.makeUnsafe()
      const fiber = yield* sql.withTransaction(
        Effect.forkDetach(Effect.andThen(isLater.await, Durable.start(Order, "lamp")))
      )
      const later = Effect.andThen(isLater.open, Effect.andThen(Effect.sleep(20), Effect.fail("rolled back")))
      yield* Effect.flip(sql.withTransaction(later))
      yield* Fiber.join(fiber)
      assert.lengthOf(yield* Durable.list(Order), 1)
    })
  )
)

it.live("starting a run twice with the same id in one transaction fails only if the two inputs differ", () =>
  overFile(
    Effect.gen(function* () {
      const sql = yield* SqlClient.SqlClient
      const start = (item: string) => Durable.start(Order, item, { id: "o" })
      const [, , error] = yield* sql.withTransaction(
        Effect.all([start("desk"), start("desk"), Effect.flip(start("sofa"))])
      )
      assert.strictEqual(error._tag, "RunIdInUse")
      assert.propertyVal(yield* Durable.get(Order, "o"), "input", "desk")
    })
  )
)

class Jobs extends Scheduler.define("Jobs", { order: Scheduler.job(Order, { input: "lamp" }) }) {}

it.live("a job cannot be triggered, paused or cancelled even in a transaction on the journal's own file", () =>
  Effect.gen(function* () {
    const sql = yield* SqlClient.SqlClient
    const calls = [Effect.asVoid(Jobs.trigger("order")), Jobs.pause("order"), Jobs.cancel("order")]
    const exits = yield* sql.withTransaction(Effect.forEach(calls, Effect.exit))
    for (const exit of exits) assert.include(String(exit), "after the commit")
    assert.deepStrictEqual(yield* Durable.list(Order), [])
    yield* sql.withTransaction(sql.afterCommit(Effect.asVoid(Effect.orDie(Jobs.trigger("order")))))
    assert.lengthOf(yield* Durable.list(Order), 1)
  }).pipe(Effect.provide(Jobs.layer()), overFile)
)
