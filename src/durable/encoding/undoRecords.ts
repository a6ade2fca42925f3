/**
 * Stores how each undo has ended, so that nobody has to work it out from the current code. These rows only inform
 * operators, and never affect how a run executes.
 *
 * A row's `life` holds what a process without the journal's codec may see. Its `value` holds what may be user data:
 *
 *     life   {"result":"failed","at":1700000000000,"isBranch":true,"index":2}
 *     value  {"branch":"ada","error":"Down: no answer","cause":"[...]"}
 */
import { DateTime, Effect } from "effect"
import { type CompletedStep, calledRunOf } from "../../core/engine/model/work.ts"
import { parseCallingGeneration } from "../../core/engine/names/idempotencyKeys.ts"
import type { StepWork, UndoRecord } from "../../core/types/UndoRecord.ts"
import { encodedPrefix, isEncoded } from "../journal/encodedText.ts"
import type { Journal, Part, PartKey, Step } from "../journal/Journal.ts"
import { undoKeyOf, undoKeyRange, undoneStepKeyOf } from "../journal/undoKeys.ts"
import type { JournalEffect } from "../records/declareRecord.ts"
import { workflowOf } from "../records/parts.ts"
import { durableChildCallOf, isDurableChildCall } from "./childSteps.ts"
import { redactedPlaceholder } from "./redaction.ts"
import { hasItem, readItem } from "./storedBranches.ts"

/** Work that can be undone, with the key and the state of the row that says so. */
export interface UndoableWork extends PartKey {
  readonly state: string
  readonly work: StepWork
}

/** `error` is formatted by the worker, because other processes may lack the schemas that decode `cause`. */
export type UndoEnd = Pick<UndoRecord, "result" | "error" | "note"> & { readonly at: number; readonly cause?: string }

export interface StoredUndo extends Omit<UndoableWork, "work"> {
  readonly record: UndoRecord
}

type PlainFields = Omit<StepWork, "branch"> & Pick<UndoEnd, "result" | "at"> & { readonly isBranch?: true }

interface UserData {
  readonly branch?: string | undefined
  readonly cause?: string | undefined
  readonly error?: string | undefined
  readonly note?: string | undefined
}

/** Every resolved step repeats the note. The run's `reason` has all of it. */
const maxNoteLength = 1000

export const toUndoPart = (undoable: UndoableWork, { at, cause, error, note, result }: UndoEnd): Part => {
  const { branch, ...unnamed } = undoable.work
  const shortNote = note !== undefined && note.length > maxNoteLength ? `${note.slice(0, maxNoteLength - 1)}…` : note
  return {
    ...undoKeyOf(undoable, result === "failed"),
    state: undoable.state,
    kind: "undo",
    name: "",
    life: JSON.stringify({
      result,
      at,
      ...(branch !== undefined && { isBranch: true }),
      ...unnamed
    } satisfies PlainFields),
    value: JSON.stringify({ branch, error, cause, note: shortNote } satisfies UserData),
    undo: false
  }
}

/** Reads the undos of the visits `from` to `to`, oldest first. `describe` replaces the stored line of a failure. */
export const readUndos = (
  journal: Journal,
  run: number,
  { from, to }: { readonly from: number; readonly to: number },
  describe?: (cause: string) => string
): JournalEffect<ReadonlyArray<StoredUndo>> => {
  const { after, lastSeq } = undoKeyRange(from, to)
  return Effect.map(journal.undos(run, after, Number.MAX_SAFE_INTEGER, lastSeq), (parts) =>
    parts
      .map((part) => ({ ...undoneStepKeyOf(part), state: part.state, record: toUndoRecord(part, describe) }))
      // Within one millisecond, assume the order of a rollback, which begins with the latest work.
      .sort((a, b) => DateTime.Order(a.record.at, b.record.at) || b.seq - a.seq || b.n - a.n)
  )
}

const toUndoRecord = ({ life, value }: Part, describe?: (cause: string) => string): UndoRecord => {
  const { at, isBranch, ...fields }: PlainFields = JSON.parse(life!)
  const {
    branch = redactedPlaceholder,
    cause,
    error = redactedPlaceholder,
    note = redactedPlaceholder
  }: UserData = isEncoded(value) ? {} : JSON.parse(value)
  return {
    ...fields,
    at: DateTime.makeUnsafe(at),
    ...(isBranch && { branch }),
    ...(fields.result === "failed" && { error: cause !== undefined && describe ? describe(cause) : error }),
    ...(fields.result === "resolved" && { note })
  }
}

/** Describes a step that a worker is undoing. It must have been written to the journal. */
export const workOfCompletedStep = (step: CompletedStep): UndoableWork => {
  const { generation, produced, storedAs, undo } = step
  const { callee, kind, state } = undo
  const work =
    callee === undefined
      ? describeWork(kind === "run" ? undefined : generation?.branch?.name, produced.label.index, kind)
      : describeCall(callee, calledRunOf(step).id)
  return { seq: storedAs!.seq, n: storedAs!.n, state, work }
}

export const workOfStoredStep = (step: Step): UndoableWork => {
  const { kind, n, name, seq, state, value } = step
  if (isDurableChildCall(step) && isEncoded(value))
    return { seq, n, state, work: describeCall(redactedPlaceholder, name) }
  const [call] = isEncoded(value) ? [] : durableChildCallOf(step)
  if (call !== undefined) return { seq, n, state, work: describeCall(workflowOf(call), call.name) }
  const isOwnWork = kind === "target" || kind === "run" || name === ""
  const branch = isOwnWork ? undefined : name === encodedPrefix ? redactedPlaceholder : name
  const index = hasItem(step) && !isEncoded(value) ? readItem(value).index : undefined
  return { seq, n, state, work: describeWork(branch, index, kind) }
}

export const describeWork = (branch: string | undefined, index: number | undefined, kind: Step["kind"]): StepWork => ({
  ...(branch !== undefined && { branch }),
  ...(index !== undefined && { index }),
  ...(kind === "unfinished" && { unfinished: true })
})

const describeCall = (workflow: string, id: string): StepWork => {
  const { branch } = parseCallingGeneration(id)
  return { ...(branch && { branch: branch.name }), child: { workflow, id } }
}
