/**
 * Makes a search of the runs use its index, whatever the table's statistics say. They are often wrong here, because
 * nearly all runs are `done`, and they are missing after a restore. Asked for
 *
 *     where workflow = $1 and status = 'blocked' order by n desc limit 20
 *
 * PostgreSQL may walk the primary key in the hope of early matches, and read every run if there are none. Or it expects
 * only a few matches, and sorts a million. So a search asks for an order that only the right index has, and runs with
 * settings that forbid sorting.
 */
import type { Executor } from "./connection.ts"

/** Executes statements with `pinnedPlanSettings`. That takes a transaction, and so three more round trips. */
export const withPinnedPlans = (client: Executor): Executor => ({
  ...(client.usesAppClient && { usesAppClient: true }),
  execute: (sql, parameters, options) => client.execute(sql, parameters, { ...options, pinsPlan: true })
})

/**
 * Selects the rows that have `value` in `column` and a key before or after `key`, nearest first. The column must precede
 * `n` in an index. We compare it as a range, because PostgreSQL drops a column with an equality from `order by`.
 */
export const inIndexOrder = (column: string, value: string, direction: "before" | "after", key: string): string =>
  direction === "before"
    ? `${column} >= ${value} and (${column}, n) < (${value}, ${key}) order by ${column} desc, n desc`
    : `${column} <= ${value} and (${column}, n) > (${value}, ${key}) order by ${column}, n`
