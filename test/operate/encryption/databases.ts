/** Databases that a test can search for markers. A marker begins with `qq_`, which Base64 never contains. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { PgClient } from "@effect/sql-pg"
import { Layer, Redacted } from "effect"
import type { SqlClient } from "effect/sql"
import pg from "pg"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { onTestFinished } from "vitest"
import { serverOfTests } from "../../durable/postgres.ts"

export const markersIn = (text: string): ReadonlyArray<string> => [...new Set(text.match(/qq_[a-z]+/gi))].sort()

/** Call this at the top of a test file. `dump` returns each table's rows as a string. */
export const databases = () => {
  const server = serverOfTests()
  return async (kind: string) => {
    if (kind === "SQLite") {
      const folder = mkdtempSync(join(tmpdir(), "sluice-secrets-"))
      onTestFinished(() => rmSync(folder, { recursive: true }))
      const filename = join(folder, "runs.db")
      const dump = async (): Promise<Record<string, string>> => {
        using db = new DatabaseSync(filename, { readOnly: true })
        const tables = db.prepare("select name from sqlite_schema where type = 'table'").all()
        return Object.fromEntries(
          tables.map(({ name }) => [name, JSON.stringify(db.prepare(`select * from ${name}`).all())])
        )
      }
      const sql: Layer.Layer<SqlClient.SqlClient> = Layer.orDie(SqliteJournal.sqlClient({ filename }))
      return {
        flags: ["--db", filename],
        dump,
        sql,
        journal: (codec?: SqliteJournal.Codec) => SqliteJournal.layer({ filename, ...(codec && { codec }) })
      }
    }
    const name = `secrets_${crypto.randomUUID().slice(0, 8)}`
    await query(server().url, `create database ${name}`)
    const url = new URL(`/${name}`, server().url).href
    const dump = async (): Promise<Record<string, string>> => {
      const tables = await query(
        url,
        `select relname, query_to_xml('select * from ' || relid::regclass, false, false, '')::text as content from pg_stat_user_tables`
      )
      return Object.fromEntries(tables.map(({ content, relname }) => [relname, content]))
    }
    const sql: Layer.Layer<SqlClient.SqlClient> = Layer.orDie(PgClient.layer({ url: Redacted.make(url) }))
    return {
      flags: ["--url", url],
      dump,
      sql,
      journal: (codec?: SqliteJournal.Codec) => PostgresJournal.layer({ url, ...(codec && { codec }) })
    }
  }
}

const query = async (url: string, text: string) => {
  const client = new pg.Client(url)
  await client.connect()
  return (await client.query(text).finally(() => client.end())).rows
}
