/** Copies of the stored runs in this folder, in which all times are later: as if the runs had been left some days ago. */
import { copyFileSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { PgClient } from "@effect/sql-pg"
import { Context, Duration, Effect, Layer, Redacted } from "effect"
import * as MemoryJournal from "sluice/durable/memory"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { upgradeFile } from "../../../src/durable/backends/sqlite/tables.ts"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { newFile } from "../files.ts"
import { connect } from "../postgres.ts"
import { formatOf, formatOfRuns, type Stored, savedFrom } from "./manifest.ts"

const pathOf = (name: string, ending: "db" | "sql" | "storage" | "object.sql") =>
  join(import.meta.dirname, "journals", `${name}.${ending}`)

/** Gives a text with all its times moved, which are milliseconds since 1970. */
const moving = (written: string, age: Duration.Input) => {
  const later = Date.now() - Duration.toMillis(Duration.fromInputUnsafe(age)) - Date.parse(written)
  return (text: string) => text.replace(/\b1[789]\d{11}\b/g, (time) => String(Number(time) + later))
}

/** The text of a server, of browser storage, or of a Durable Object. */
export const textOf = (stored: Stored, age: Duration.Input, ending: "sql" | "storage" | "object.sql"): string => {
  const written = ending === "sql" ? stored.written : (stored.textsWritten ?? stored.written)
  return moving(written, age)(readFileSync(pathOf(stored.name, ending), "utf8"))
}

/** Upgrades the tables as the journal opens, because many tests begin with a client. */
const upgraded = <E, R>(journal: Layer.Layer<Journal, E, R>) =>
  Layer.tap(journal, (services) => Context.get(services, Journal).upgradeTables)

/** A journal in a browser storage that begins with a text. */
export const inStorage = (text: string) =>
  MemoryJournal.inStorage(
    {
      getItem: () => text,
      setItem: (_, next) => {
        text = next
      }
    },
    "runs"
  ).pipe(upgraded)

/** The name of a copy of a file. */
export const copyOf = (stored: Stored, age: Duration.Input) =>
  Effect.map(newFile, (filename) => {
    copyFileSync(pathOf(stored.name, "db"), filename)
    const db = new DatabaseSync(filename)
    const moved = moving(stored.written, age)
    db.function("moved", (value) => {
      if (typeof value === "string") return moved(value)
      return typeof value === "number" ? Number(moved(String(value))) : value
    })
    const columns = db.prepare(
      `select tables.name as of, columns.name from sqlite_schema as tables, pragma_table_info(tables.name) as columns
        where tables.name like 'sluice_%' and tables.type = 'table'`
    )
    for (const { name, of } of columns.all()) db.exec(`update ${of} set ${name} = moved(${name})`)
    db.close()
    return filename
  })

/** The name of a copy of a file, after `sluice runs upgrade`. */
export const upgradedCopyOf = (stored: Stored, age: Duration.Input) => Effect.tap(copyOf(stored, age), upgradeFile)

/** A journal and the `SqlClient` of its program, in a copy of a file. */
export const inFile = (stored: Stored, age: Duration.Input) =>
  Effect.map(upgradedCopyOf(stored, age), (filename) =>
    Layer.merge(SqliteJournal.layer({ filename }), SqliteJournal.sqlClient({ filename }))
  )

/** A journal and the `SqlClient` of its program, in a new database of a server, which has the name of the files unless given. */
export const inServer = (stored: Stored, age: Duration.Input, url: string, name = stored.name.replaceAll(".", "_")) =>
  Effect.gen(function* () {
    const server = yield* connect(url)
    yield* server`create database ${server(name)}`
    const client = PgClient.layer({ url: Redacted.make(url.replace(/[^/]+$/, name)) })
    const statements = textOf(stored, age, "sql").split("\n--\n")
    // A new server gives the killed process a whole new lease, which a short call of `Durable.work` would not outlast.
    if (formatOf(stored) >= 8) statements.push("update sluice.sluice_process set is_leased = true, beats_every = 1")
    yield* PgClient.PgClient.use((sql) =>
      sql.withTransaction(Effect.forEach(statements, (statement) => sql.unsafe(statement), { discard: true }))
    ).pipe(Effect.provide(client))
    return Layer.provideMerge(upgraded(PostgresJournal.layer()), client)
  })

/** The cases of a test that runs on each journal of a folder, in both databases. Each has a label, a copy, the saved file and the format of its runs. */
export const copiesFrom = (folder: string, age: Duration.Input, server: () => { readonly url: string }) =>
  savedFrom(folder).flatMap((stored) => [
    [`SQLite, fixture: ${stored.name}`, inFile(stored, age), pathOf(stored.name, "db"), formatOfRuns(stored)] as const,
    [
      `PostgreSQL, fixture: ${stored.name}`,
      Effect.suspend(() => inServer(stored, age, server().url)),
      pathOf(stored.name, "sql"),
      formatOfRuns(stored)
    ] as const
  ])
