/**
 * The results of the dashboard's latest forms. They are in the journal because a second process may receive the second
 * click. A note cannot be deleted, so they all share one, from which the oldest drop out.
 */
import type { Journal } from "../journal/Journal.ts"
import { formReceiptsNoteName } from "../journal/storedNames.ts"
import { declareNote, type JournalEffect } from "./declareRecord.ts"

export interface FormReceipt {
  /** A hash of the submitted form. */
  readonly form: string
  /** A random id of the request that performs the action. */
  readonly request: string
  readonly at: number
  readonly isDone?: true
  readonly result?: unknown
}

/** Newest first. */
export const formReceiptsNote = declareNote<ReadonlyArray<FormReceipt>, []>(() => formReceiptsNoteName, [])

/** A result may name runs, and the id of a deleted run may be personal data. */
export const forgetFormResults = (journal: Journal): JournalEffect<unknown> =>
  formReceiptsNote(journal).update((receipts) => {
    const kept = receipts.filter(({ result }) => result === undefined)
    return kept.length === receipts.length ? receipts : kept
  })
