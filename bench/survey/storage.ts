/** Gives each workload a new database, and opens it as a journal, for SQL, or for hand-written rows. */
import { join } from "node:path"
import { PgClient } from "@effect/sql-pg"
import { Effect, Layer, Redacted, type Scope } from "effect"
import type { SqlClient } from "effect/sql"
import pg from "pg"
import type { Journal } from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { openByHand } from "../byHand.ts"
import type { JournalName, Save } from "./Feature.ts"

export interface Site {
  readonly folder: string
  readonly postgres: { readonly url: string; readonly pid: number } | undefined
}

export interface Storage {
  readonly kind: JournalName
  /** A unique name, which is valid for a table or a schema. */
  readonly name: string
  /** A unique path without an extension. */
  readonly path: string
  readonly url: string
  readonly journal: Layer.Layer<Journal, unknown>
  readonly sql: Layer.Layer<SqlClient.SqlClient, unknown>
  /** The flags that name the journal in the CLI. */
  readonly flags: ReadonlyArray<string>
}

let storageCount = 0

export const storageFor = (kind: JournalName, { folder, postgres }: Site): Storage => {
  const name = `survey_${process.pid}_${storageCount++}`
  const common = { kind, name, path: join(folder, name), url: postgres?.url ?? "" }
  if (kind === "postgres")
    return {
      ...common,
      journal: PostgresJournal.layer({ url: common.url, schema: name }),
      sql: PgClient.layer({ url: Redacted.make(common.url) }),
      flags: ["--url", `${common.url}?sluice_schema=${name}`]
    }
  const filename = kind === "sqlite" ? `${common.path}.db` : ":memory:"
  return {
    ...common,
    journal: kind === "sqlite" ? SqliteJournal.layer({ filename }) : Layer.fresh(MemoryJournal.layer),
    sql: SqliteJournal.sqlClient({ filename }),
    flags: ["--db", filename]
  }
}

export const openRows = Effect.fnUntraced(function* ({
  kind,
  name,
  path,
  url
}: Storage): Effect.fn.Return<Save, never, Scope.Scope> {
  let rowCount = 0
  if (kind === "none") return () => Effect.void
  if (kind === "memory") {
    const rows = new Map<number, string>()
    return (value) => Effect.sync(() => rows.set(rowCount++, JSON.stringify(value)))
  }
  if (kind === "sqlite") {
    const { close, start } = openByHand(`${path}.db`)
    yield* Effect.addFinalizer(() => Effect.sync(close))
    return (value) => Effect.promise(() => start(String(rowCount++), JSON.stringify(value)))
  }
  const pool = new pg.Pool({ connectionString: url, max: 4 })
  yield* Effect.addFinalizer(() => Effect.promise(() => pool.end()))
  yield* Effect.promise(() => pool.query(`create table ${name} (n int primary key, payload text not null)`))
  const insert = { name: "insert", text: `insert into ${name} values ($1, $2)` }
  return (value) => Effect.promise(() => pool.query(insert, [rowCount++, JSON.stringify(value)]))
})
