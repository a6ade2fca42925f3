/** A ledger in the application's own database, whose connection a test can break. */

import { DatabaseSync, type SQLInputValue } from "node:sqlite"
import { Effect, Layer, Stream } from "effect"
import * as Reactivity from "effect/reactivity/Reactivity"
import { SqlClient, type SqlConnection, SqlError, Statement } from "effect/sql"

export const book = (what: string) =>
  Effect.asVoid(SqlClient.SqlClient.use((sql) => sql`insert into ledger values (${what})`))

export class Ledger {
  private readonly db = new DatabaseSync(":memory:")
  /** Called for each statement. It may let the connection break before or after the statement takes effect. */
  disturb: (statement: string) => "before" | "after" | undefined = () => undefined

  constructor() {
    this.db.exec("create table ledger (what text)")
  }

  /** Breaks the connection at the next `times` statements that match. */
  break(when: "before" | "after", pattern: RegExp, times = 1): void {
    let left = times
    this.disturb = (statement) => (pattern.test(statement) && left-- > 0 ? when : undefined)
  }

  column(query: string): ReadonlyArray<unknown> {
    return this.db.prepare(query).all().flatMap(Object.values)
  }

  get booked(): ReadonlyArray<unknown> {
    return this.column("select what from ledger")
  }

  get layer(): Layer.Layer<SqlClient.SqlClient> {
    const execute = (statement: string, values: ReadonlyArray<unknown>) =>
      Effect.try({
        try: () => this.execute(statement, values),
        catch: (cause) =>
          new SqlError.SqlError({ reason: SqlError.classifySqliteError(cause, { message: `${cause}` }) })
      })
    const unused = () => Effect.die("Only rows are read")
    const connection: SqlConnection.Connection = {
      ...{ execute, executeRaw: execute, executeUnprepared: execute },
      ...{ executeValues: unused, executeValuesUnprepared: unused, executeStream: () => Stream.fromEffect(unused()) }
    }
    const options = {
      acquirer: Effect.succeed(connection),
      driver: "node:sqlite",
      compiler: Statement.makeCompilerSqlite(),
      spanAttributes: []
    }
    return Layer.provide(Layer.effect(SqlClient.SqlClient, SqlClient.make(options)), Reactivity.layer)
  }

  private execute(statement: string, values: ReadonlyArray<unknown>): ReadonlyArray<object> {
    const when = this.disturb(statement)
    if (statement === "ROLLBACK" && !this.db.isTransaction) return []
    // The statements bind only strings, numbers and `null`.
    const rows = when === "before" ? [] : this.db.prepare(statement).all(...(values as ReadonlyArray<SQLInputValue>))
    if (when === undefined) return rows
    if (this.db.isTransaction) this.db.exec("rollback")
    throw new Error("The connection has broken")
  }
}
