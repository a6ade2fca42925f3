/**
 * The minimal SQLite driver interface that the journal needs. Node's `DatabaseSync` satisfies it without an adapter.
 */

export type Value = string | number | null

type AnyRow = Readonly<Record<string, unknown>>

export interface Statement {
  all(...values: Array<Value>): ReadonlyArray<AnyRow>
  get(...values: Array<Value>): AnyRow | undefined
  run(...values: Array<Value>): { readonly changes: number | bigint; readonly lastInsertRowid: number | bigint }
}

export interface Sql {
  prepare(text: string): Statement
  /** Executes a script of one or more SQL statements, without parameters. */
  exec(text: string): void
}

/** Returns all rows of a query. The cast is unchecked, so `Row` must match the selected columns. */
export const queryAll = <Row>(statement: Statement, ...parameters: ReadonlyArray<Value>): ReadonlyArray<Row> =>
  statement.all(...parameters) as ReadonlyArray<Row>

/** Returns the first row of a query. The cast is unchecked, so `Row` must match the selected columns. */
export const queryOne = <Row>(statement: Statement, ...parameters: ReadonlyArray<Value>): Row | undefined =>
  statement.get(...parameters) as Row | undefined
