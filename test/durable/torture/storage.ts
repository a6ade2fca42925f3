/** The database for the torture tests, which holds the runs and the `payments` table. */
import { PgClient } from "@effect/sql-pg"
import { Layer, Redacted } from "effect"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { filesOf, type Orders, type Share } from "./orders.ts"

/** The `application_name` under which a process connects to PostgreSQL. */
export const nameOf = (life: number): string => `program-${life}`

/** Uses PostgreSQL for a cluster, and otherwise a SQLite file in the folder. */
export const storageOf = ({ folder, life, share }: Pick<Orders, "folder" | "life" | "share">) => {
  const { filename } = filesOf(folder)
  return share === undefined
    ? Layer.merge(SqliteJournal.layer({ filename }), SqliteJournal.sqlClient({ filename }))
    : PostgresJournal.layer({ lease: share.lease }).pipe(Layer.provideMerge(clientOf(share, nameOf(life))))
}

const clientOf = ({ isPooled, url }: Share, applicationName: string) =>
  // On the fast clock, the default timeout would expire before a connection is established.
  PgClient.layer({ url: Redacted.make(url), applicationName, connectTimeout: "10 minutes", prepare: !isPooled })
