/** Deletes the rows in `sluice_once` of runs that retention has deleted from the journal. */
import { Array, Effect } from "effect"
import type { SqlClient } from "effect/sql"
import { runStatuses } from "../../../core/base/status.ts"
import type { Journal } from "../../journal/Journal.ts"
import { retainedRowName } from "../../journal/storedNames.ts"
import { withTransaction } from "../../journal/transaction.ts"
import type { OnceRow } from "../../records/once.ts"
import { slotRowNames } from "./onceRows.ts"

/** A Durable Object binds at most 100 values in a statement. */
const runsPerStatement = 20

/** A run with one of these statuses may still repeat a step or an undo. */
const unsettledStatuses = runStatuses.filter((status) => !["done", "undone", "cancelled"].includes(status))

/** Failures are ignored, because the application may not have the table, and a leftover row does no harm. */
export const deleteRowsOfRuns = (
  sql: SqlClient.SqlClient,
  journal: Journal,
  origins: ReadonlyArray<string>
): Effect.Effect<void> =>
  Effect.ignore(Effect.forEach(Array.chunksOf(origins, runsPerStatement), (chunk) => deleteRows(sql, journal, chunk)))

const deleteRows = Effect.fnUntraced(function* (
  sql: SqlClient.SqlClient,
  journal: Journal,
  origins: ReadonlyArray<string>
) {
  // Unlike `like`, a range uses the primary key under any collation. It also finds the rows of other runs.
  const ranges = sql.or(origins.map((origin) => sql`(run >= ${origin} and run < ${`${origin}zzzz`})`))
  const rows = yield* sql<Pick<OnceRow, "run" | "visit">>`select run, visit from sluice_once where ${ranges}`
  const names: Array<string> = []
  for (const origin of origins) {
    const isSlot = (name: string) => slotRowNames(origin, Number(name.split(" ").at(-1))).includes(name)
    names.push(...rows.flatMap(({ run }) => (isSlot(run) ? run : [])))
    // The keys of a child begin with its parent's origin too.
    const retained = rows.filter(({ run, visit }) => run === retainedRowName(visit) && visit.startsWith(`${origin}/`))
    if (retained.length === 0) continue
    const children = yield* journal.list({ idPrefix: `${origin}/`, statuses: unsettledStatuses }, undefined, 1, true)
    if (children.length === 0) for (const { run } of retained) names.push(run)
  }
  for (const chunk of Array.chunksOf(names, 100))
    yield* withTransaction(sql, sql`delete from sluice_once where run in ${sql.in(chunk)}`)
})
