/**
 * What the worker must ask about a run that an earlier release stored. `older/convertRun.ts` turns most old data into
 * today's shapes. This interface has the rest, which those releases never stored, or which depends on steps yet to come.
 */

import type { Effect } from "effect"
import type { AnyStore } from "../../../core/types/Store.ts"
import type { EarlierWork, RecordedResult } from "../../journal/entryValues.ts"
import type { Change, Over, Part, PartKey, Step } from "../../journal/Journal.ts"

export interface OlderRun {
  /** Whether it is unknown which of the state's timers has been called. The checkpoint then keeps its timers as they are. */
  readonly hasUnknownTimers: boolean
  /** How many row numbers the loaded step has used. They appear in idempotency keys, so they must not be used again. */
  readonly usedRowCount: number
  /** The converted rows, which the next write adds, and the rows that it deletes. */
  readonly addedRows: ReadonlyArray<Part>
  readonly outdatedRows: ReadonlyArray<PartKey>
  /** The numbers of the loaded step's rows whose undo had begun, although no undo record lists them. */
  readonly interruptedUndos: ReadonlySet<number>
  /** Whether a release up to 0.12.0 may have begun step `seq`. The answer is the same in every process. */
  hasBegunStep(seq: number): boolean
  /** Returns the step whose idempotency keys step `seq` has inherited, if there is one. */
  repeatedWork(seq: number): EarlierWork | undefined
  /** Whether a later step may still inherit keys. */
  readonly mayRepeatSteps: boolean
  /** Updates the run's metadata for a write in step `seq`. `next` is the write's transition, if it has one. */
  beforeWrite(seq: number, next: Change["next"]): void
  /** Returns what an undo record of step `seq` must remember about the undos that the earlier release had begun. */
  undoRecordFields(seq: number): Pick<Over, "older">
  /** Takes back the store changes that the function of `Durable.once` made under the earlier release. */
  takeBackOnceChanges(result: RecordedResult, store: AnyStore): Effect.Effect<void>
  /** Reads which of the run's completed steps keep a numbered key for their undo. */
  readonly readNumberedKeys: Effect.Effect<((step: Step, branch: string | undefined) => boolean) | undefined>
}
