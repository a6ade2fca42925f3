/**
 * Logical replication copies rows but no sequences. After such a move, a new message or run may get the number of an
 * old one, and the SQL functions would take the conflict for a duplicate id.
 */
import { Effect } from "effect"
import { type Executor, runQuery } from "./connection.ts"
import { quoteIdentifier, quoteLiteral } from "./quoting.ts"

const sequenceOf = (table: string): string => `pg_get_serial_sequence(${quoteLiteral(table)}, 'n')`

const isBehind = (table: string): string => `case when has_sequence_privilege(${sequenceOf(table)}, 'select, usage')
    then (select max(n) from ${table}) > coalesce(pg_sequence_last_value(${sequenceOf(table)}), 0) end`

/**
 * Advances the sequences past all stored numbers, in jumps. Errors are ignored, because a role that may not do this can
 * still read runs, and its writes report the problem.
 */
export const advanceLaggingSequences = (client: Executor, schema: string): Effect.Effect<void> => {
  const prefix = `${quoteIdentifier(schema)}.sluice_`
  const todo = sequenceOf(`${prefix}todo`)
  const jump = `select from (
      select ${prefix}renumber(true) where ${["run", "message", "process"].map((name) => isBehind(prefix + name)).join(" or ")}
      union all select setval(${todo}, nextval(${todo}) + (select max(n) from ${prefix}todo)) > 0
        where has_sequence_privilege(${todo}, 'update') and ${isBehind(`${prefix}todo`)}
    ) as jumps (has_jumped) where has_jumped`
  return Effect.ignore(Effect.repeat(runQuery(client, jump), { while: (rows) => rows.length > 0 }))
}
