/**
 * States whose SQL is written exactly once, even if their step restarts. One transaction contains the SQL and the transition.
 */
import { Clock, DateTime, Effect } from "effect"
import { SqlClient, type SqlError } from "effect/sql"
import type { Targets, Transition } from "../../engine/model.ts"
import { toEffect } from "../../engine/result.ts"
import { runOf } from "../../engine/run/Run.ts"
import { instantOf } from "../../engine/time.ts"
import { valuesOf } from "../../store/Store.ts"
import type { RunInfo } from "../../types/Context.ts"
import type { Result } from "../../types/Result.ts"
import type { AnyStore } from "../../types/Store.ts"
import { codecsOf } from "../contract/codecs.ts"
import { withTransaction } from "../journals/transaction.ts"

/** Parts of a task's context that `once` reads. */
interface Given {
  readonly run: RunInfo
  readonly store: AnyStore
  readonly to: Targets
}

/** Stored transition of a visit. */
interface Chosen {
  readonly target: string
  readonly payload: string
  /** Time at which the transition takes effect, in milliseconds since the epoch; `null` for at once. */
  readonly later: number | null
  /** Changed values of the store, as JSON: each as a text, or `null` for a removed value. */
  readonly cells: string
}

/** Creates the table of stored transitions in the database of the program, unless it exists. Only the creation needs a right to create. */
export const onceTable: Effect.Effect<unknown, SqlError.SqlError, SqlClient.SqlClient> = SqlClient.SqlClient.use(
  (sql) => {
    // After a failed statement, PostgreSQL accepts no other one in the same transaction. So this statement has its own.
    const looking = withTransaction(sql, sql`select run from sluice_once where run = ''`)
    const creating = sql`create table if not exists sluice_once (
      run varchar(500) primary key, visit text not null, target text not null, payload text not null, later double precision,
      cells text not null
    )`
    // If several processes create the table at the same time, PostgreSQL rejects all but one. The others retry once.
    return Effect.catch(looking, () => Effect.retry(creating, { times: 1 }))
  }
)

/**
 * Executes the function of a task in one transaction of the `SqlClient`, which may belong to any database. The same transaction stores the
 * transition, and the changes to the store of the run. If the step restarts after a crash, it finds them, and continues without a call of
 * the function. So the SQL of the function is written exactly once.
 *
 * If the function fails, nothing is written, and the task fails with the same error. The task can also fail with `SqlError`. The table
 * `sluice_once` is created if it is missing, and has one row for each run.
 *
 * ```ts
 * import { Effect, Schema } from "effect"
 * import { SqlClient } from "effect/sql"
 * import { Workflow } from "sluice"
 * import * as Durable from "sluice/durable"
 *
 * class Transfer extends Workflow.define("Transfer")
 *   .state("Book", Schema.Struct({ to: Schema.String, sum: Schema.Finite }), ["Booked"])
 *   .exit("Booked", Schema.Void)
 *   .start("Book") {}
 *
 * const Book = Transfer.task(
 *   "Book",
 *   Durable.once(function* ({ payload, to }) {
 *     const sql = yield* SqlClient.SqlClient
 *     yield* sql`update accounts set balance = balance + ${payload.sum} where name = ${payload.to}`
 *     return to.Booked()
 *   })
 * ).catchTag("SqlError", Effect.die)
 * ```
 */
export const once =
  <Context extends object, Out>(
    work: (context: Context) => Out
  ): ((
    context: Context
  ) => Effect.Effect<
    Result<Out>["value"],
    Result<Out>["error"] | SqlError.SqlError,
    Result<Out>["services"] | SqlClient.SqlClient
  >) =>
  (context) => {
    // The types of the task describe what its function returns and needs. The context has these parts in every task.
    const { run, store, to } = context as unknown as Given
    const { key } = run
    // The id alone is not unique: another workflow may have a run with it, and a deleted run may have had it.
    const { machine, origin } = runOf({ store })
    const codecs = codecsOf(machine.graph)
    let hasRead = false
    const working = Effect.gen(function* () {
      const sql = yield* SqlClient.SqlClient
      const [known] =
        yield* sql<Chosen>`select target, payload, later, cells from sluice_once where run = ${origin} and visit = ${key}`
      hasRead = true
      if (known !== undefined) {
        const { cells, later, payload, target } = known
        for (const [name, text] of Object.entries<string | null>(JSON.parse(cells)))
          yield* text === null ? store.remove(name) : store.set(name, codecs.cell(name).decode(text))
        const transition = to[target]!(codecs.payload(target).decode(payload))
        return later === null ? transition : { ...transition, after: DateTime.makeUnsafe(later) }
      }
      const before = yield* valuesOf(store)
      const chosen = (yield* toEffect(work(context))) as Transition
      const values = yield* valuesOf(store)
      const written = Object.keys(machine.graph.cells).filter((name) => before.get(name) !== values.get(name))
      const cells = written.map((name) => [name, values.has(name) ? codecs.cell(name).encode(values.get(name)) : null])
      const { _tag, after, payload } = chosen
      const later = after === undefined ? null : instantOf(after, yield* Clock.currentTimeMillis)
      yield* sql`delete from sluice_once where run = ${origin}`
      yield* sql`insert into sluice_once ${sql.insert({
        run: origin,
        visit: key,
        target: _tag,
        payload: codecs.payload(_tag).encode(payload),
        later,
        cells: JSON.stringify(Object.fromEntries(cells))
      })}`
      return chosen
    })
    const done = SqlClient.SqlClient.use((sql) => withTransaction(sql, working))
    // If the first statement fails, the table may be missing. The function was not called then.
    return Effect.catch(done, (error) => (hasRead ? Effect.fail(error) : Effect.andThen(onceTable, done))) as never
  }
