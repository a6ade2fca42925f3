/** Provides the journals for scenarios. Each database is opened on first use and shared by all later scenarios. */
import { join } from "node:path"
import { PgClient } from "@effect/sql-pg"
import { Clock, Context, Effect, Layer, Redacted, Scope } from "effect"
import { SqlClient } from "effect/sql"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { folder, server } from "../../laws/journals.ts"
import type { Life } from "../life/Life.ts"
import { memory, type Storage, shared, slots } from "./Storage.ts"

/** Long enough that a real lease never expires, however busy the machine is. */
const lease = "1 hour"

const build = <A, E>(layer: Layer.Layer<A, E>) => Effect.orDie(Layer.build(layer))

const sqlite = Effect.gen(function* () {
  const filename = join(yield* folder, "runs.db")
  const services = yield* build(
    Layer.merge(SqliteJournal.layer({ filename, lease }), SqliteJournal.sqlClient({ filename }))
  )
  const database = { sql: Context.get(services, SqlClient.SqlClient), isExclusive: true, settle: Effect.void }
  return { journals: shared(services), database }
})

const postgres = Effect.gen(function* () {
  const client = yield* build(PgClient.layer({ url: Redacted.make((yield* server).url) }))
  const sql = Context.get(client, SqlClient.SqlClient)
  const open = () => build(Layer.provide(PostgresJournal.layer({ lease }), Layer.succeedContext(client)))
  const journals = (yield* Effect.forEach(slots, open)).map(Context.get(Durable.Journal))
  // Workers normally call this SQL function when a notification arrives, but virtual time does not wait for
  // notifications.
  const look = sql<{ is_left: boolean }>`select sluice.sluice_look() as is_left`
  // Use the real clock, because this loop sleeps and virtual time is frozen during a query.
  const settle = Effect.repeat(Effect.delay(look, 10), { while: ([row]) => row!.is_left, times: 500 }).pipe(
    Effect.provideService(Clock.Clock, Clock.Clock.defaultValue())
  )
  return { journals, database: { sql, isExclusive: false, settle: Effect.asVoid(Effect.orDie(settle)) } }
})

export type Storages = (life: Life) => Effect.Effect<Storage>

/** Closes the databases when `use` has ended. */
export const withStorages = <A>(use: (storages: Storages) => Promise<A>): Promise<A> =>
  Effect.gen(function* () {
    const scope = yield* Effect.scope
    const databases = {
      SQLite: yield* Effect.cached(Scope.provide(sqlite, scope)),
      PostgreSQL: yield* Effect.cached(Scope.provide(postgres, scope))
    }
    return yield* Effect.promise(() => use(({ database }) => (database === undefined ? memory : databases[database])))
  }).pipe(Effect.scoped, Effect.runPromise)
