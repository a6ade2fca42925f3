/** A copy of a saved journal in either database, with everything that a test needs to see whether it has changed. */
import { DatabaseSync } from "node:sqlite"
import { Effect, type Layer, type Scope } from "effect"
import type { SqlClient } from "effect/sql"
import type * as Durable from "sluice/durable"
import { connect } from "../postgres.ts"
import { copyOf, inServer } from "./copies.ts"
import type { Stored } from "./manifest.ts"
import { journalAt } from "./place.ts"

export interface Database {
  /** The name of the file, or the URL. */
  readonly place: string
  readonly flags: ReadonlyArray<string>
  readonly journal: Layer.Layer<Durable.Journal | SqlClient.SqlClient, unknown>
  readonly format: Effect.Effect<number>
  /** The definitions of all tables, indexes and functions, with every row and sequence. */
  readonly contents: Effect.Effect<unknown>
}

/** After this time a pause of 20 days is over, and a timeout of 30 days is not. */
const age = "25 days"

export const fileWith = (stored: Stored): Effect.Effect<Database, unknown, Scope.Scope> =>
  Effect.map(copyOf(stored, age), (place) => {
    const query = (sql: string) => {
      using db = new DatabaseSync(place)
      return db.prepare(sql).all()
    }
    return {
      place,
      flags: ["--db", place],
      journal: journalAt(place),
      format: Effect.sync(() => Number(query("select version from sluice_journal")[0]!.version)),
      contents: Effect.sync(() =>
        query("select * from sqlite_schema").map((entry) => [
          entry,
          entry.type === "table" && query(`select * from ${entry.name}`)
        ])
      )
    }
  })

const catalog = `select relname as name, relkind = 'r' as is_table, array(
    select attname::text from pg_attribute where attrelid = pg_class.oid order by attnum
  )::text as definition from pg_class where relnamespace = 'sluice'::regnamespace
  union all select proname, false, prosrc from pg_proc where pronamespace = 'sluice'::regnamespace
  union all select sequencename, false, last_value::text from pg_sequences where schemaname = 'sluice'
  order by name, definition`

let databaseCount = 0

export const serverWith = Effect.fnUntraced(function* (
  stored: Stored,
  serverUrl: string
): Effect.fn.Return<Database, unknown, Scope.Scope> {
  const name = `older_${++databaseCount}`
  yield* Effect.scoped(inServer(stored, age, serverUrl, name))
  const place = serverUrl.replace(/[^/]+$/, name)
  const sql = yield* connect(place)
  const rowsOf = (table: string) => sql.unsafe(`select found::text as row from sluice.${table} as found order by 1`)
  const reading = Effect.flatMap(sql.unsafe<{ name: string; is_table: boolean }>(catalog), (entries) =>
    Effect.all([Effect.succeed(entries), ...entries.flatMap(({ is_table, name }) => (is_table ? rowsOf(name) : []))])
  )
  const formats = sql<{ format: number }>`select max(migration_id) as format from sluice.sluice_migration`
  return {
    place,
    flags: ["--url", place],
    journal: journalAt(place),
    format: Effect.orDie(Effect.map(formats, ([row]) => row!.format)),
    contents: Effect.orDie(reading)
  }
})
