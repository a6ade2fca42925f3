/**
 * Interprets the `?schema=` parameter of a PostgreSQL URL. The CLI takes it as the schema of the journal, but Prisma
 * uses the same parameter for its own tables, and a Sluice service ignores it. So a URL copied from an application
 * could point the CLI at the wrong schema.
 */
import type { PgClient } from "@effect/sql-pg/PgClient"
import { Console, Effect } from "effect"
import type { SqlError } from "effect/sql/SqlError"
import { quoteIdentifier } from "../../durable/backends/postgres/quoting.ts"

/**
 * Returns the database schema to use for the journal, normally `requestedSchema`. However, `requestedSchema` may look
 * like Prisma's schema. We then return the default, `sluice`, if `requestedSchema` has no journal, or if its journal
 * was never used and `sluice` has a journal too.
 */
export const disambiguateSchema = Effect.fnUntraced(function* (
  sql: PgClient,
  requestedSchema: string
): Effect.fn.Return<string, SqlError> {
  const hasTable = (schema: string, table: string) =>
    Effect.map(
      sql`select from pg_tables where schemaname = ${schema} and tablename = ${table}`,
      ({ length }) => length > 0
    )
  const looksLikePrisma = requestedSchema === "public" || (yield* hasTable(requestedSchema, "_prisma_migrations"))
  const hasJournal = yield* hasTable(requestedSchema, "sluice_migration")
  const hasDefaultJournal = yield* hasTable("sluice", "sluice_migration")
  const resolvedSchema =
    looksLikePrisma && (!hasJournal || (hasDefaultJournal && !(yield* hasBeenUsed(sql, requestedSchema))))
      ? "sluice"
      : requestedSchema
  if (resolvedSchema !== requestedSchema)
    yield* Console.error(
      `Using schema 'sluice', which a service with this URL also uses. For a journal in '${requestedSchema}', add \`sluice_schema=${requestedSchema}\` to the URL`
    )
  else if (hasDefaultJournal && (looksLikePrisma || !hasJournal))
    yield* Console.error(
      `Using schema '${requestedSchema}', but a service with this URL uses the journal in 'sluice', unless it sets the \`schema\` option. To make both use the same schema, add \`sluice_schema=NAME\` to the URL`
    )
  return resolvedSchema
})

/**
 * Whether the journal in this schema has ever had a run or a worker process. The id sequences reveal even deleted runs
 * and processes, provided that the database role may read sequences.
 */
const hasBeenUsed = (sql: PgClient, schema: string): Effect.Effect<boolean, SqlError> => {
  const tables = quoteIdentifier(schema)
  const query = `select 1 from ${tables}.sluice_run union all select 1 from ${tables}.sluice_process
    union all select 1 from pg_sequences
      where schemaname = $1 and sequencename in ('sluice_run_n_seq', 'sluice_process_n_seq') and last_value is not null
    limit 1`
  return Effect.map(sql.unsafe(query, [schema]), ({ length }) => length > 0)
}
