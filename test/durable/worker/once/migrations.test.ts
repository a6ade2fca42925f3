/**
 * A debit that `Durable.once` committed just before a crash is not forgotten when a migration moves the run to another
 * state.
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { assertBlocked, Failure, minute, Office, options } from "../office.ts"

class V1 extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Failure)
  .state("Open", Schema.Void, ["Debit"])
  .state("Debit", Schema.Void, ["Done"])
  .exit("Done")
  .start("Open") {}

class V2 extends Workflow.durable("Order", { version: 2, timeout: Infinity })
  .failure(Failure)
  .state("Open", Schema.Void, ["Done"])
  .exit("Done")
  .start("Open") {}

const book = (amount: number) =>
  Effect.orDie(SqlClient.SqlClient.use((sql) => sql`insert into entries (amount) values (${amount})`))

const balance = SqlClient.SqlClient.use((sql) =>
  Effect.map(sql<{ sum: number }>`select coalesce(sum(amount), 0) as sum from entries`, ([row]) => row!.sum)
)

const later = Effect.andThen(minute, Durable.get(V2, "o"))

/**
 * Leaves a run in `Debit` by crashing its process before or after the commit. Returns the Layer of the next release.
 */
const crash = Effect.fnUntraced(function* (office: Office, hasCommitted: boolean, place: "Open" | "Done") {
  const sql = yield* SqlClient.SqlClient
  yield* sql`create table entries (amount integer)`
  const Debit = V1.task("Debit", (c) => {
    const debit = Durable.once(({ to }: typeof c) => Effect.as(book(-5), to.Done()))
    return Effect.tap(hasCommitted ? Effect.orDie(debit(c)) : Effect.never, () => Effect.never)
  })
  const first = Durable.layer(V1.implement({ Open: ({ to }) => to.Debit(), Debit }), options)
  yield* office.process(
    Layer.provide(first, Layer.succeed(SqlClient.SqlClient, sql)),
    Durable.start(V1, undefined, { id: "o" }),
    "crash"
  )
  assert.strictEqual(yield* balance, hasCommitted ? -5 : 0)
  const refund = () => Effect.provideService(book(5), SqlClient.SqlClient, sql)
  const migration = Durable.migrate(V1, V2, {
    states: { Debit: ({ to }) => to[place]() },
    undo: { Debit: refund }
  })
  return Durable.layer(V2.implement({ Open: ({ to }) => to.Done() }), { ...options, migrations: [migration] })
})

const folder = Effect.acquireRelease(
  Effect.sync(() => mkdtempSync(join(tmpdir(), "sluice-"))),
  (path) => Effect.sync(() => rmSync(path, { recursive: true }))
)

const database = Effect.provide(
  Layer.unwrap(Effect.map(folder, (path) => SqliteJournal.sqlClient({ filename: join(path, "books.db") })))
)

// Ending the run would leave the committed SQL uncompensated, so the run is blocked instead.
it.effect("a migration cannot move a run to an exit if a crashed step has committed a `Durable.once` transaction", () =>
  Effect.gen(function* () {
    const office = new Office()
    const second = yield* crash(office, true, "Done")
    assertBlocked(yield* office.process(second, later), /would end the run at 'Done', but state 'Debit'/)
    yield* office.process(second, Durable.cancel(V2, "o"))
    assert.strictEqual(yield* balance, 0)
  }).pipe(database)
)

// A committed debit is refunded by the migration's `undo`, since the new state uses no idempotency key.
// If the debit had not committed, the migration may move the run to an exit.

it.effect.each([
  ["after the commit", true, "Open"],
  ["before the commit", false, "Done"]
] as const)(
  "migrating a run does not leave behind database changes from a `Durable.once` step that crashed (time of the crash: %s)",
  ([, hasCommitted, place]) =>
    Effect.gen(function* () {
      const office = new Office()
      const { status } = yield* office.process(yield* crash(office, hasCommitted, place), later)
      assert.deepStrictEqual([status, yield* balance], ["done", 0])
    }).pipe(database)
)
