/** Implements `Durable.history`. The CLI and the dashboard read a run's undos here too, so that all three agree. */
import { Array, type Cause, Effect } from "effect"
import type { RunNotFound } from "../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { AnyDefinition } from "../../core/types/Table.ts"
import { readUndos, type StoredUndo, type UndoableWork } from "../encoding/undoRecords.ts"
import type { LoadedRun, Visit as StoredVisit } from "../journal/Journal.ts"
import type { JournalEffect } from "../records/declareRecord.ts"
import { readJoins } from "../records/joins.ts"
import type { VisitRange } from "../versions/addedSteps.ts"
import type { Client } from "./Client.ts"
import type { AnyVisit, Visit } from "./DurableRun.ts"
import { readWorkInEffect } from "./workInEffect.ts"

type DescribeCause = (cause: Cause.Cause<unknown>) => string

interface HistoryOptions {
  readonly from?: number | undefined
  readonly limit?: number | undefined
  readonly joins?: boolean | undefined
}

export const readHistory = <D extends AnyDefinition>(
  client: Client,
  id: string,
  { from = 0, joins, limit = Number.MAX_SAFE_INTEGER }: HistoryOptions,
  describe?: DescribeCause
): Effect.Effect<ReadonlyArray<Visit<D>>, JournalUnavailable | RunNotFound> =>
  Effect.gen(function* () {
    const { journal, views } = client
    yield* client.loadRenames
    const run = yield* client.find(id, true)
    const stored = yield* journal.visits(run.key, from, limit)
    if (stored.length === 0) return []
    const range = { from: stored[0]!.seq, to: stored.at(-1)!.seq }
    const undoFieldsOf = groupByVisit(yield* readUndoState(client, run, range, describe))
    const summaries = joins === true ? yield* readJoins(journal, run, range) : undefined
    const visits = yield* Effect.forEach(stored, views.visits<D>(journal))
    return visits.map((visit, index) => {
      const join = summaries?.get(visit.seq)
      return { ...visit, ...(join && { join }), ...undoFieldsOf(stored[index]!) }
    })
  })

export interface UndoState {
  /** Oldest first. */
  readonly undos: ReadonlyArray<StoredUndo>
  /** Latest first. */
  readonly inEffect: ReadonlyArray<UndoableWork>
}

export const readUndoState = (
  client: Client,
  run: LoadedRun,
  range: VisitRange,
  describe?: DescribeCause
): JournalEffect<UndoState> =>
  Effect.gen(function* () {
    const { codecs, journal } = client
    // An undo may end between the two reads. In this order its work is found twice, rather than not at all.
    const inEffect = yield* readWorkInEffect(client, run, range)
    const undos = yield* readUndos(
      journal,
      run.key,
      range,
      describe && ((cause) => describe(codecs.cause.decode(cause)))
    )
    const ended = new Set(undos.flatMap(({ n, record, seq }) => (record.result === "failed" ? [] : `${seq}/${n}`)))
    return { undos, inEffect: inEffect.filter(({ n, seq }) => !ended.has(`${seq}/${n}`)) }
  })

export type UndoFields = Pick<AnyVisit, "undos" | "inEffect" | "undosUnknown">

export const groupByVisit = (state: UndoState): ((visit: StoredVisit) => UndoFields) => {
  const undos = Array.groupBy(state.undos, ({ seq }) => String(seq))
  const inEffect = Array.groupBy(state.inEffect.toReversed(), ({ seq }) => String(seq))
  return ({ isOld, seq }) => ({
    ...(undos[seq] && { undos: undos[seq].map(({ record }) => record) }),
    ...(inEffect[seq] && { inEffect: inEffect[seq].map(({ work }) => work) }),
    ...(isOld && { undosUnknown: true })
  })
}
