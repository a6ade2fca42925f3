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
import type { Execution } from "./Execution.ts"
import { type NotedResult, OnceResults } from "./OnceResults.ts"
import { earlierResult, workWithKey } from "./onceRepeated.ts"
import { type Changes, type OnceResult, readResult, type StoredResult, writeResult } from "./onceResult.ts"
import { deleteEnded, deleteLater, onceTable, rowNameOf, slotOf, slotsOf } from "./onceRows.ts"

/** Parts of a task's context that `once` reads. */
interface OnceContext {
  readonly run: RunInfo
  readonly store: AnyStore
  readonly to: Targets
}

/** Result of a transaction, with the name of its row. */
interface Done {
  readonly row: string
  readonly chosen: OnceResult
  readonly stored: StoredResult
  readonly before: Changes | undefined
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
  const findBy = (reader: Pick<Journal, "find" | "inbox"> = journal) => {
    // A function that stays ends no visit. Its signal is taken then.
    const isTaken =
      signal === undefined
        ? Effect.succeed(false)
        : Effect.map(reader.inbox([address.run]), (all) => all.every(({ n }) => n !== signal))
    return Effect.zip(reader.find(workflow, id), isTaken)
  }
  const finding = Effect.flatMap(journal.inTransaction ?? Effect.undefined, findBy)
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
 * `sluice_once` is created if it is missing, and has a row for the work of a run, and one for the functions beside it. When the transition
 * of a durable run is in the journal, a later `once` of the same process deletes the row. `Durable.retry` does not repeat the SQL, unless
 * the step was undone.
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
    const { machine, seq } = running
    // The engine does not know the type of the journal of a run.
    const journal = running.journal as Execution | undefined
    const { origin } = running.keys
    const codecs = codecsOf(machine.graph)
    const turn = running.turns.find((turn) => turn.isCalling && turn.store === store)
    const signal = turn?.signal
    const answered = signal !== undefined && machine.answered.has(signal.name) ? signal.name : undefined
    // No retry repeats the function for a signal that is taken.
    const results = journal === undefined || signal !== undefined ? undefined : OnceResults.of(journal)
    const repeated = journal?.earlier?.workOf(seq)
    const earlier = workWithKey(repeated, key)
    const isRepeating = repeated !== undefined || (journal?.earlier?.rest.length ?? 0) > 0
    const slot = slotOf({ origin, seq }, turn !== undefined && running.signals.taker.isBeside(turn), isRepeating)
    const slots = [{ origin, seq }, ...earlier.map(({ id, origin = id, seq }) => ({ origin, seq }))].flatMap(slotsOf)
    const step = `State '${running.state}' of run '${running.id}' (workflow '${running.workflow}')`
    const textsOf = (values: ReadonlyMap<string, unknown>, names: ReadonlyArray<string>): Changes =>
      Object.fromEntries(
        names.map((name) => [name, values.has(name) ? codecs.cell(name).encode(values.get(name)) : null])
      )
    let hasRead = false
    let conflicts = 0
    const replaying = Effect.fnUntraced(function* (stored: StoredResult, before: Changes | undefined) {
      const { changes, result } = readResult(stored, to, codecs, answered)
      const present = textsOf(yield* valuesOf(store), Object.keys(changes))
      for (const [name, text] of Object.entries(changes)) {
        if (before !== undefined && present[name] !== before[name] && present[name] !== text)
          yield* Effect.logWarning(
            `${step} sets store key '${name}' to the value that \`Durable.once\` has recorded, although other work has changed it since. Give \`once\` a key of its own`
          )
        yield* text === null ? store.remove(name) : store.set(name, codecs.cell(name).decode(text))
      }
      return { chosen: result, stored, before: present }
    })
    const working = Effect.fnUntraced(function* (
      sql: SqlClient.SqlClient,
      before: ReadonlyMap<string, unknown>,
      noted: NotedResult | "unknown" | undefined
    ) {
      const row = yield* rowNameOf(sql, slot)
      const names = new Set([...slots, ...(yield* Effect.forEach(slots, (name) => rowNameOf(sql, name)))])
      const [known] = yield* sql<
        StoredResult & { readonly run: string }
      >`select run, target, payload, later, cells from sluice_once where run in ${sql.in([...names])} and visit = ${key}`

      hasRead = true
      if (noted !== "unknown" && noted?.stored !== undefined)
        return { row: known?.run ?? row, ...(yield* replaying(noted.stored, noted.before)) }
      if (known !== undefined) {
        const { run, ...stored } = known
        return { row: run, ...(yield* replaying(stored, undefined)) }
      }
      if (noted === "unknown")
        yield* Effect.logWarning(
          `${step} may write the SQL of \`Durable.once\` a second time: a retry repeats the step, and the journal has no result of it. Check the data of this run`
        )
      const chosen = (yield* toEffect(work(context))) as OnceResult
      const values = yield* valuesOf(store)
      const written = Object.keys(machine.graph.cells).filter((name) => before.get(name) !== values.get(name))
      const stored = writeResult(chosen, textsOf(values, written), codecs, answered, yield* Clock.currentTimeMillis)
      // If another process has written the row of this step meanwhile, that row stays, and the insert fails.
      yield* sql`delete from sluice_once where run = ${row} and visit <> ${key}`
      const inserting = sql`insert into sluice_once ${sql.insert({ run: row, visit: key, ...stored })}`
      // The next transaction finds the row of the other process.
      yield* Effect.mapError(inserting, (error) =>
        error.reason._tag === "UniqueViolation" && ++conflicts === 1 ? new Repeat() : error
      )
      if (journal !== undefined) yield* checkStep(running, journal, seq, signal?.number)
      return { row, chosen, stored, before: results && textsOf(before, written) }
    })
    return Effect.gen(function* () {
      const sql = yield* SqlClient.SqlClient
      yield* deleteEnded(sql)
      let noted: NotedResult | "unknown" | undefined = results?.get(key)
      if (journal !== undefined && results !== undefined && noted === undefined && earlier.length > 0) {
        const source = journal.address.journal as Journal
        noted = yield* whenAvailable(source, running.workflow, earlierResult(source, running.workflow, earlier, key))
      }
      const before = yield* valuesOf(store)
      const done: Effect.Effect<Done, unknown, unknown> = Effect.catch(
        withTransaction(sql, working(sql, before, noted)),
        (error) =>
          error instanceof Repeat
            ? error.wait.pipe(Effect.andThen(restore(store, before)), Effect.andThen(done))
            : Effect.fail(error)
      )
      // If the first statement fails, the table may be missing. The function was not called then.
      const { chosen, row, ...result } = yield* done.pipe(
        Effect.catch((error) => (hasRead ? Effect.fail(error) : Effect.andThen(onceTable, done))),
        Effect.tapError(() => Effect.sync(() => hasRead && noted === undefined && results?.note(key, {})))
      )
      results?.note(key, { ...result, isWork: turn === undefined })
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
