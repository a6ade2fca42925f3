/** The Layer of a client in place of the options of a journal. */
import { PgClient } from "@effect/sql-pg"
import { Layer, Redacted } from "effect"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"

const client = PgClient.layer({ url: Redacted.make("postgres://sluice@db.example.com/shop") })

export const postgres = PostgresJournal.layer(client) // expect: "not a Layer", "Layer.provide(client)"
export const infallible = PostgresJournal.layer(Layer.orDie(client)) // expect: "not a Layer"
export const sqlite = SqliteJournal.layer(client) // expect: "'filename' is missing"
export const sqlClient = SqliteJournal.sqlClient(client) // expect: "'filename' is missing"
export const advised = PostgresJournal.layer().pipe(Layer.provide(client))
