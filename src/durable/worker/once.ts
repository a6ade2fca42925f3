/**
 * States whose SQL is written exactly once, even if their step restarts. One transaction contains the SQL and the transition.
 */

import { Clock, Effect, Random } from "effect"
import { SqlClient, type SqlError } from "effect/sql"
import type { RunJournal, Targets } from "../../core/engine/model.ts"
import { toEffect } from "../../core/engine/result.ts"
import { type Run, runOf } from "../../core/engine/run/Run.ts"
import { valuesOf } from "../../core/graph/Store.ts"
import type { RunInfo } from "../../core/types/Context.ts"
import type { Result } from "../../core/types/Result.ts"
import type { AnyStore } from "../../core/types/Store.ts"
import { codecsOf } from "../encoding/codecs.ts"
import type { Journal } from "../journal/Journal.ts"
import { withTransaction } from "../journal/transaction.ts"
import { whenAvailable } from "../journal/whenAvailable.ts"
import { type OnceResult, readResult, type StoredResult, writeResult } from "./onceResult.ts"
import { deleteEnded, deleteLater, onceTable, rowNameOf } from "./onceRows.ts"

/** Parts of a task's context that `once` reads. */
interface OnceContext {
  readonly run: RunInfo
  readonly store: AnyStore
  readonly to: Targets
}

/** Failure of a transaction that has to be repeated, after `wait`. */
class Repeat {
  readonly wait: Effect.Effect<unknown>

  constructor(wait: Effect.Effect<unknown> = Effect.void) {
    this.wait = wait
  }
}

/** Longest time for which a transaction waits for the journal, in milliseconds. */
const longestCheck = 3000

const realTime = Effect.provideService(Clock.Clock, Clock.Clock.defaultValue())

/**
 * Interrupts a step that the journal has ended. A process that was frozen beyond its lease may still execute such a step, whose row the
 * next owner has deleted. The check follows the insert: until the commit, the new row keeps other processes from writing theirs.
 */
const checkStep = (
  { id, workflow }: Run,
  { address }: RunJournal,
  seq: number,
  signal: number | undefined
): Effect.Effect<void, Repeat> => {
  // The engine does not know the type of the journal in an address.
  const journal = address.journal as Journal
  // A function that stays ends no visit. Its signal is taken then.
  const isTaken =
    signal === undefined
      ? Effect.succeed(false)
      : Effect.map(journal.inbox([address.run]), (all) => all.every(({ n }) => n !== signal))
  const finding = Effect.suspend(() => Effect.zip(journal.find(workflow, id), isTaken))
  // No transaction stays open while the run waits for the journal. The journal may need the connection that this transaction has.
  const pause = Effect.flatMap(Random.nextIntBetween(0, 1000), (millis) => realTime(Effect.sleep(millis)))
  return Effect.matchEffect(realTime(Effect.timeout(finding, longestCheck)), {
    onFailure: () => Effect.fail(new Repeat(Effect.andThen(pause, whenAvailable(journal, workflow, finding)))),
    onSuccess: ([found, isTaken]) =>
      found?.key === address.run && found.visit.seq === seq && !isTaken ? Effect.void : Effect.interrupt
  })
}

/**
 * Executes the function of a task, a signal or a time in one transaction of the `SqlClient`, which may belong to any database. The same transaction stores the
 * result, and the changes to the store of the run. If the step restarts after a crash, it finds them, and continues without a call of
 * the function. So the SQL of the function is written exactly once.
 *
 * If the function fails, nothing is written, and the task fails with the same error. The task can also fail with `SqlError`. The table
 * `sluice_once` is created if it is missing, and has at most one row for each run. When the transition of a durable run is in the journal,
 * a later `once` of the same process deletes the row.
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
    const { run, store, to } = context as unknown as OnceContext
    const { key } = run
    // The id alone is not unique: another workflow may have a run with it, and a deleted run may have had it.
    const running = runOf({ store })
    const { journal, machine, seq } = running
    const { origin } = running.keys
    const codecs = codecsOf(machine.graph)
    const signal = running.turns.find((turn) => turn.isCalling && turn.store === store)?.signal
    const answered = signal !== undefined && machine.answered.has(signal.name) ? signal.name : undefined
    let hasRead = false
    let conflicts = 0
    const working = Effect.fnUntraced(function* (
      sql: SqlClient.SqlClient,
      row: string,
      before: ReadonlyMap<string, unknown>
    ) {
      const [known] =
        yield* sql<StoredResult>`select target, payload, later, cells from sluice_once where run in (${row}, ${origin}) and visit = ${key}`
      hasRead = true
      if (known !== undefined) {
        const { changes, result } = readResult(known, to, codecs, answered)
        for (const [name, text] of Object.entries(changes))
          yield* text === null ? store.remove(name) : store.set(name, codecs.cell(name).decode(text))
        return result
      }
      const chosen = (yield* toEffect(work(context))) as OnceResult
      const values = yield* valuesOf(store)
      const written = Object.keys(machine.graph.cells).filter((name) => before.get(name) !== values.get(name))
      const cells = written.map((name) => [name, values.has(name) ? codecs.cell(name).encode(values.get(name)) : null])
      const stored = writeResult(chosen, Object.fromEntries(cells), codecs, answered, yield* Clock.currentTimeMillis)
      // If another process has written the row of this step meanwhile, that row stays, and the insert fails.
      yield* sql`delete from sluice_once where run = ${row} and visit <> ${key}`
      const inserting = sql`insert into sluice_once ${sql.insert({ run: row, visit: key, ...stored })}`
      // The next transaction finds the row of the other process.
      yield* Effect.mapError(inserting, (error) =>
        error.reason._tag === "UniqueViolation" && ++conflicts === 1 ? new Repeat() : error
      )
      if (journal !== undefined) yield* checkStep(running, journal, seq, signal?.number)
      return chosen
    })
    return Effect.gen(function* () {
      const sql = yield* SqlClient.SqlClient
      const row = yield* rowNameOf(sql, origin)
      yield* deleteEnded(sql)
      const before = yield* valuesOf(store)
      const done: Effect.Effect<OnceResult, unknown, unknown> = Effect.catch(
        withTransaction(sql, working(sql, row, before)),
        (error) =>
          error instanceof Repeat
            ? error.wait.pipe(Effect.andThen(restore(store, before)), Effect.andThen(done))
            : Effect.fail(error)
      )
      // If the first statement fails, the table may be missing. The function was not called then.
      const chosen = yield* Effect.catch(done, (error) =>
        hasRead ? Effect.fail(error) : Effect.andThen(onceTable, done)
      )
      // A signal that is put back has the same key in a later step.
      if (journal !== undefined && !key.startsWith(`${origin}/signal/`))
        deleteLater(sql, { name: row, key, journal, seq })
      return chosen
    }) as never
  }

/** Takes back the changes of a function to the store, after its transaction was rolled back. */
const restore = (store: AnyStore, before: ReadonlyMap<string, unknown>): Effect.Effect<void> =>
  Effect.gen(function* () {
    const values = yield* valuesOf(store)
    for (const name of values.keys()) if (!before.has(name)) yield* store.remove(name)
    for (const [name, value] of before) if (values.get(name) !== value) yield* store.set(name, value)
  })
