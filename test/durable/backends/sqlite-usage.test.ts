/** Tests everyday use of a SQLite journal: a long lease, the results of SQL statements, and the startup log. */
import { expect, it, onTestFinished, vi } from "@effect/vitest"
import { DateTime, Effect, Layer, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { logsOf } from "../../environments/logs.ts"
import { newFile } from "../files.ts"

class Job extends Workflow.durable("Job", { timeout: Infinity })
  .state("Work", Schema.Void, ["Done"])
  .exit("Done")
  .start("Work") {}

const job = Job.implement({ Work: ({ to }) => to.Done() })

it.live("a lease of 200 days does not cause a `TimeoutOverflowWarning`", () =>
  Effect.gen(function* () {
    const warned = vi.spyOn(process, "emitWarning")
    onTestFinished(() => warned.mockRestore())
    const journal = SqliteJournal.layer({ filename: yield* newFile, lease: "200 days" })
    yield* Effect.provide(Job.run(), Layer.provide(Durable.layer(job), journal))
    expect(warned.mock.calls.flat()).not.toContain("TimeoutOverflowWarning")
  })
)

it.live("a SQL statement's `.raw` returns the result rows, or the number of changed rows for a plain write", () =>
  Effect.gen(function* () {
    const client = yield* Layer.build(SqliteJournal.sqlClient({ filename: yield* newFile }))
    const sql = yield* Effect.provideContext(SqlClient.SqlClient, client)
    yield* sql`create table item (name text)`
    expect(yield* sql`insert into item values (${"lamp"}), ('desk')`.raw).toEqual({ changes: 2, lastInsertRowid: 2 })
    expect(yield* sql`delete from item where name = 'sofa'`.raw).toMatchObject({ changes: 0 })
    expect(yield* sql`insert into item values ('sofa') returning name`.raw).toEqual([{ name: "sofa" }])
    expect(yield* sql`select name from item where 0`.raw).toEqual([])
  })
)

it.live.each([
  { earlier: 0, logged: [] },
  { earlier: 2, logged: ["Workflow 'Job' started with runs in its journal: 2 waiting"] }
])(
  "a worker logs at startup how many runs the journal already holds, or nothing if there are none (runs: $earlier)",
  ({ earlier, logged }) =>
    Effect.gen(function* () {
      const journal = SqliteJournal.layer({ filename: yield* newFile })
      const later = Durable.start(Job, undefined, { at: DateTime.makeUnsafe("2200-01-01") })
      yield* Effect.provide(Effect.replicateEffect(later, earlier), Layer.provide(Durable.client(Job), journal))
      const { lines, logger } = logsOf("Info")
      yield* Effect.provide(Job.run(), Layer.provide(Durable.layer(job), [journal, logger]))
      expect(lines).toEqual(logged)
    })
)
