/** Storage of parcels: their runs, and the payments for them. */
import { PgClient } from "@effect/sql-pg"
import { Layer, Redacted } from "effect"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { filesOf, type Orders, type Share } from "./orders.ts"

/** The name of a program for the server. */
export const nameOf = (life: number): string => `program-${life}`

/** The database of some programs: a file in their folder, or one in a server. */
export const storageOf = ({ folder, life, share }: Pick<Orders, "folder" | "life" | "share">) =>
  share === undefined
    ? Layer.merge(SqliteJournal.layer(filesOf(folder)), SqliteJournal.sqlClient(filesOf(folder)))
    : PostgresJournal.layer({ lease: share.lease }).pipe(Layer.provideMerge(clientOf(share, nameOf(life))))

const clientOf = ({ isPooled, url }: Share, applicationName: string) =>
  // By the fast clock, a connection would have no time to be made.
  PgClient.layer({ url: Redacted.make(url), applicationName, connectTimeout: "10 minutes", prepare: !isPooled })
