/**
 * Lets `sluice runs check` read tables of an earlier format, which production is still using. An upgrade rewrites no
 * rows, so each statement can fill in the missing tables and columns, and needs no right or lock beyond a plain `select`:
 *
 *     with sluice_part as not materialized (select *, null::text as life from sluice.sluice_part) select ...
 */
import { Clock, Effect } from "effect"
import type { Journal, Message, Shortcuts } from "../../journal/Journal.ts"
import { ClockCheck } from "./ClockCheck.ts"
import { type Executor, type Pool, runQuery } from "./connection.ts"
import { runLargeQuery } from "./largeRows.ts"
import { loadFromOlderTablesSql } from "./loadRuns.ts"
import { makeQueries } from "./queries.ts"
import { quoteIdentifier } from "./quoting.ts"
import { type RunRow, toRun } from "./rows.ts"
import { makeShortcuts } from "./shortcuts.ts"
import { makeStatements } from "./statements.ts"
import { upgrades } from "./upgrades.ts"

/** Matches `add column needs integer not null default 1`, and captures the name, the type and the default. */
const addedColumn = /add column (\w+) ([\w[\]]+)(?:[^,]* default ([^,]+))?/g

const droppedColumn = /drop column (\w+)/g

/** Matches a column's line in `create table`, and captures the name and the type. */
const createdColumn = /^ +(?!primary |unique )(\w+) ([\w[\]]+)/gm

/** Returns a query for each table that has changed since `format`. It selects what an upgrade would leave there. */
export const upgradedTables = (schema: string, format: number): ReadonlyMap<string, string> => {
  const tables = new Map<string, { columns: Array<string>; readonly source: string }>()
  for (const statement of upgrades.slice(format).flat()) {
    const [, verb, name] = /^(create|alter) table (\w+)/.exec(statement) ?? []
    if (name === undefined) continue
    const isNew = verb === "create"
    const table =
      tables.get(name) ??
      (isNew ? { columns: [], source: "where false" } : { columns: ["*"], source: `from ${schema}.${name}` })
    for (const [, column, type, value = "null"] of statement.matchAll(isNew ? createdColumn : addedColumn))
      table.columns.push(`(${value})::${type} as ${column}`)
    for (const [, column] of statement.matchAll(droppedColumn))
      table.columns = table.columns.filter((selected) => !selected.endsWith(` as ${column}`))
    tables.set(name, table)
  }
  return new Map([...tables].map(([name, { columns, source }]) => [name, `select ${columns.join(", ")} ${source}`]))
}

const asIfUpgraded = (pool: Pool, schema: string, format: number): Executor => {
  const tables = upgradedTables(schema, format)
  const definitions = [...tables].map(([name, query]) => `${name} as not materialized (${query})`).join(", ")
  const rewrite = (sql: string): string => {
    const unqualified = sql
      .split(`${schema}.`)
      .reduce((text, rest) => text + (tables.has(rest.split(/\W/, 1)[0]!) ? "" : `${schema}.`) + rest)
    return `${definitions && `with ${definitions}`} select * from (${unqualified}) as found`
  }
  return {
    usesAppClient: true,
    execute: (sql, parameters) =>
      Effect.scoped(
        Effect.flatMap(pool.reserve, (connection) => connection.execute(rewrite(sql), parameters, undefined))
      )
  }
}

/** Adds the reads that `runs check` needs to a journal with older tables. Its other members still refuse them. */
export const withOlderReads = (journal: Journal, pool: Pool, schemaName: string, format: number): Journal => {
  const [schema, sql] = [quoteIdentifier(schemaName), makeStatements(schemaName)]
  const client = asIfUpgraded(pool, schema, format)
  const { toUndo, visits } = makeQueries(client, schemaName, sql)
  const loadRuns: Shortcuts["loadRuns"] = (keys) =>
    Effect.map(runLargeQuery<{ loaded: RunRow }>(client, loadFromOlderTablesSql(schema), keys), (rows) =>
      rows.map(({ loaded }) => toRun(loaded)).sort((a, b) => keys.indexOf(a.key) - keys.indexOf(b.key))
    )
  const shortcuts = { ...makeShortcuts(client, schemaName, sql, new ClockCheck(Clock.Clock.defaultValue())), loadRuns }
  return {
    ...journal,
    toUndo,
    visits,
    shortcuts,
    find: (workflow, id) =>
      Effect.map(
        Effect.flatMap(shortcuts.findKeys([{ workflow, id }]), (keys) => loadRuns(keys, false)),
        ([run]) => run
      ),
    inbox: (runs) => runQuery<Message>(client, sql.inbox, runs),
    note: (name, text) =>
      text === undefined
        ? Effect.map(runQuery<{ text: string }>(client, sql.note, name), ([note]) => note?.text)
        : journal.note(name, text)
  }
}
