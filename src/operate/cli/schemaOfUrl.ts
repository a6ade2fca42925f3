/** Finds the schema of the journal that a URL means. Prisma has the parameter `schema`, too, for its own tables, and a service ignores it. */
import type { PgClient } from "@effect/sql-pg/PgClient"
import { Console, Effect } from "effect"
import type { SqlError } from "effect/sql/SqlError"
import { quoteIdentifier } from "../../durable/backends/postgres/quoting.ts"

/** Returns the schema for the parameter `schema`. That is `sluice` if it names a schema of Prisma without a journal in use. */
export const schemaFor = Effect.fnUntraced(function* (
  sql: PgClient,
  named: string
): Effect.fn.Return<string, SqlError> {
  const has = (schema: string, table: string) =>
    Effect.map(
      sql`select from pg_tables where schemaname = ${schema} and tablename = ${table}`,
      ({ length }) => length > 0
    )
  const isOfPrisma = named === "public" || (yield* has(named, "_prisma_migrations"))
  const hasJournal = yield* has(named, "sluice_migration")
  const hasDefault = yield* has("sluice", "sluice_migration")
  const means = isOfPrisma && (!hasJournal || (hasDefault && !(yield* isUsed(sql, named)))) ? "sluice" : named
  if (means !== named)
    yield* Console.error(
      `Using schema 'sluice', as a service with this URL does. For a journal in '${named}', write \`sluice_schema=${named}\` in the URL`
    )
  else if (hasDefault && (isOfPrisma || !hasJournal))
    yield* Console.error(
      `Using schema '${named}', but a service with this URL uses the journal in 'sluice', unless it has the option \`schema\`. Choose one for both by \`sluice_schema=NAME\` in the URL`
    )
  return means
})

/** Whether a journal has ever had a run or an owner. A role without rights for sequences sees only the present ones. */
const isUsed = (sql: PgClient, schema: string): Effect.Effect<boolean, SqlError> => {
  const tables = quoteIdentifier(schema)
  const query = `select 1 from ${tables}.sluice_run union all select 1 from ${tables}.sluice_process
    union all select 1 from pg_sequences
      where schemaname = $1 and sequencename in ('sluice_run_n_seq', 'sluice_process_n_seq') and last_value is not null
    limit 1`
  return Effect.map(sql.unsafe(query, [schema]), ({ length }) => length > 0)
}
