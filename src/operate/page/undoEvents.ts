/** Converts the undos that the journal has recorded to events, for the diagram and the timeline. */
import { Array, Cause, DateTime } from "effect"
import type { RunEvent } from "../../core/types/Event.ts"
import type { JoinSummary } from "../../core/types/JoinSummary.ts"
import type { StepWork } from "../../core/types/UndoRecord.ts"
import { describeUndoResult } from "../../durable/client/describeUndos.ts"
import type { UndoState } from "../../durable/client/history.ts"
import type { StoredUndo } from "../../durable/encoding/undoRecords.ts"
import type { StoredCompensating } from "../../observe/history/History.ts"
import { parseCause } from "./branchView.ts"

/** If more of a step's undos than this have the same result, one event stands for all of them. */
const maxSeparateUndos = 20

/** `seqs` are the numbers of the steps that are drawn. The events are in the order of their times. */
export const undosToEvents = (
  { inEffect, undos }: UndoState,
  seqs: ReadonlyArray<number>,
  joins: ReadonlyMap<number, JoinSummary>,
  runIdentity: { readonly workflow: string; readonly runId: string }
): ReadonlyArray<RunEvent> => {
  const drawn = undos.filter(({ seq }) => seq >= (seqs[0] ?? 0) && seq <= (seqs.at(-1) ?? -1))
  const groupOf = ({ record, seq }: StoredUndo) => `${seq} ${record.result}`
  const groups = Array.groupBy(drawn, groupOf)
  const nameOf = (seq: number, { branch }: StepWork) => JSON.stringify([seq, branch])
  const stillInEffect = new Set(inEffect.map(({ seq, work }) => nameOf(seq, work)))
  return drawn.flatMap((undo): ReadonlyArray<RunEvent> => {
    const { record, seq, state } = undo
    const group = groups[groupOf(undo)]!
    const isMerged = group.length > maxSeparateUndos
    if (isMerged && undo !== group.at(-1)) return []
    const branch = isMerged ? `${group.length} undos` : nameInSummary(record, joins.get(seq))
    const isUndone = record.result === "done" || record.result === "resolved"
    // The undo of an earlier attempt must not mark a step whose last attempt has taken effect.
    const mayBeEarlier =
      (record.unfinished && seq !== seqs.at(-1)) || (isUndone && stillInEffect.has(nameOf(seq, record)))
    const step = {
      ...runIdentity,
      time: DateTime.toEpochMillis(record.at),
      state,
      ...(branch !== undefined && { branch }),
      ...(record.unfinished && !isMerged && { unfinished: record.unfinished })
    }
    const visitIndex = isMerged || mayBeEarlier ? undefined : seqs.indexOf(seq)
    const started: StoredCompensating = { ...step, _tag: "Compensating", payload: undefined, visitIndex }
    const cause = record.error === undefined ? Cause.fail(describeUndoResult(record)) : parseCause(record.error)
    return [
      started,
      isUndone
        ? { ...step, _tag: "Compensated", duration: 0 }
        : { ...step, _tag: "CompensationFailed", duration: 0, cause }
    ]
  })
}

/** A join's summary knows an item by its `name` if it has one, and otherwise by its index. */
const nameInSummary = ({ branch, index }: StepWork, join: JoinSummary | undefined): string | number | undefined =>
  join?.branches.some(({ name }) => name === branch) ? branch : (index ?? branch)
