/**
 * The application's own database, used by `Durable.once` steps. Each committed row becomes a payment or a refund, with
 * no idempotency key to prevent duplicates.
 */
import { DatabaseSync, type SQLInputValue } from "node:sqlite"
import { Effect, Layer, Stream } from "effect"
import * as Reactivity from "effect/reactivity/Reactivity"
import { SqlClient, type SqlConnection, SqlError, Statement } from "effect/sql"
import type { Bank, Refund, Request } from "./Bank.ts"
import type { Process } from "./World.ts"

type Entry = { readonly debit: Omit<Request, "by">; readonly at: number } | { readonly credit: Refund }

export const enter = (entry: Entry): Effect.Effect<unknown, SqlError.SqlError, SqlClient.SqlClient> =>
  SqlClient.SqlClient.use((sql) => sql`insert into entries (entry) values (${JSON.stringify(entry)})`)

export class Books {
  private readonly bank: Bank
  private opened: DatabaseSync | undefined
  /** The process that currently holds the only connection. */
  private holder: Process | undefined

  constructor(bank: Bank) {
    this.bank = bank
  }

  /** Returns the SQL client for a process. A commit takes effect immediately, but its response takes 100 ms. */
  layer(process: Process): Layer.Layer<SqlClient.SqlClient> {
    const execute = (sql: string, values: ReadonlyArray<unknown>) =>
      sql === "COMMIT" ? this.commit(process) : this.execute(sql, values)
    const unused = () => Effect.die("The simulator reads only rows")
    const connection: SqlConnection.Connection = {
      ...{ execute, executeRaw: execute, executeUnprepared: execute },
      ...{ executeValues: unused, executeValuesUnprepared: unused, executeStream: () => Stream.fromEffect(unused()) }
    }
    const acquirer = Effect.as(this.lock(process), connection)
    const client = SqlClient.make({
      acquirer,
      driver: "node:sqlite",
      compiler: Statement.makeCompilerSqlite(),
      spanAttributes: []
    })
    return Layer.provide(Layer.effect(SqlClient.SqlClient, client), Reactivity.layer)
  }

  close(): void {
    this.opened?.close()
  }

  private get db(): DatabaseSync {
    if (this.opened !== undefined) return this.opened
    this.opened = new DatabaseSync(":memory:")
    this.opened.exec("create table entries (entry text not null)")
    return this.opened
  }

  /** Waits for the only connection. If its holder has died, rolls back that process's open transaction. */
  private lock(process: Process) {
    return Effect.gen({ self: this }, function* () {
      while (this.holder?.isAlive) yield* Effect.sleep(50)
      if (this.db.isTransaction) this.db.exec("rollback")
      yield* Effect.acquireRelease(
        Effect.sync(() => {
          this.holder = process
          process.isBooking = true
        }),
        () =>
          Effect.sync(() => {
            this.holder = undefined
            process.isBooking = false
          })
      )
    })
  }

  private execute(sql: string, values: ReadonlyArray<unknown>) {
    return Effect.try({
      // The statements only bind strings, numbers and `null`.
      try: () => this.db.prepare(sql).all(...(values as ReadonlyArray<SQLInputValue>)),
      catch: (cause) =>
        new SqlError.SqlError({ reason: SqlError.classifySqliteError(cause, { message: String(cause) }) })
    })
  }

  private commit(by: Process) {
    return Effect.gen({ self: this }, function* () {
      const rows = this.db.prepare("delete from entries returning entry").all()
      this.db.exec("commit")
      for (const row of rows) {
        const entry: Entry = JSON.parse(String(row.entry))
        if ("credit" in entry) {
          this.bank.reverse({ ...entry.credit, key: `row ${crypto.randomUUID()}` })
          this.bank.moment("refund", entry.credit.of, by)
          yield* Effect.sleep(100)
        } else {
          const payment = this.bank.book({ ...entry.debit, by }, entry.at)
          this.bank.moment("pay", payment.id, by)
          yield* Effect.sleep(100)
          this.bank.answer(payment, by)
        }
      }
      return []
    })
  }
}
