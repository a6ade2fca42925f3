import { PgClient } from "@effect/sql-pg"
import { Layer, Redacted } from "effect"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"

// In another server, the runs at work are free when this lease is over.
const lease = "1 second"

/** The journal and the `SqlClient` of a process that leaves runs in a file, or in the server with a URL. */
export const journalAt = (place: string) =>
  place.startsWith("postgres:")
    ? Layer.provideMerge(PostgresJournal.layer({ lease }), PgClient.layer({ url: Redacted.make(place) }))
    : Layer.merge(SqliteJournal.layer({ filename: place }), SqliteJournal.sqlClient({ filename: place }))
