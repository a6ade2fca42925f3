/** What the rules need of SQLite. `DatabaseSync` of `node:sqlite` is such a driver as it is. */

export type Value = string | number | null

type AnyRow = Readonly<Record<string, unknown>>

export interface Statement {
  all(...values: Array<Value>): ReadonlyArray<AnyRow>
  get(...values: Array<Value>): AnyRow | undefined
  run(...values: Array<Value>): { readonly changes: number | bigint; readonly lastInsertRowid: number | bigint }
}

export interface Sql {
  prepare(text: string): Statement
  /** Executes several statements without parameters. */
  exec(text: string): void
}

/** Returns the rows that a statement finds. `Row` describes the columns, and the tables have to match it. */
export const all = <Row>(statement: Statement, ...parameters: ReadonlyArray<Value>): ReadonlyArray<Row> =>
  statement.all(...parameters) as ReadonlyArray<Row>

/** Returns the first row that a statement finds, in the same way. */
export const one = <Row>(statement: Statement, ...parameters: ReadonlyArray<Value>): Row | undefined =>
  statement.get(...parameters) as Row | undefined
