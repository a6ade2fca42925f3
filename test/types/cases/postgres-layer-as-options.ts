/** Rejects a client's Layer in place of a journal's options. */
import { Layer } from "effect"
import type { SqlClient, SqlError } from "effect/sql"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"

declare const client: Layer.Layer<SqlClient.SqlClient, SqlError.SqlError>

export const postgres = PostgresJournal.layer(client) // expect: "not a Layer", "Layer.provide(client)"
export const infallible = PostgresJournal.layer(Layer.orDie(client)) // expect: "not a Layer"
export const sqlite = SqliteJournal.layer(client) // expect: "'filename' is missing"
export const sqlClient = SqliteJournal.sqlClient(client) // expect: "'filename' is missing"
