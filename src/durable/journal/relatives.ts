/**
 * Runs that an operator has started or continued, and that the rollback of another run has to consider. They are in a note, because a
 * process may own that run.
 */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Journal, LoadedRun } from "./Journal.ts"
import { relativesName } from "./names.ts"

export interface Relative {
  readonly kind: "fork" | "callee"
  readonly workflow: string
  readonly id: string
  /** Visit at which the fork begins, or which has called the callee. */
  readonly seq: number
}

export const readRelatives = (
  journal: Journal,
  { key, startedAt }: LoadedRun
): Effect.Effect<ReadonlyArray<Relative>, JournalUnavailable> =>
  Effect.map(journal.note(relativesName(key, startedAt)), (text) => JSON.parse(text ?? "[]"))

export const addRelative = (
  journal: Journal,
  { key, startedAt }: LoadedRun,
  relative: Relative
): Effect.Effect<void, JournalUnavailable> => {
  const name = relativesName(key, startedAt)
  const adding = Effect.flatMap(journal.note(name), (text) =>
    journal.replaceNote(name, text, JSON.stringify([...JSON.parse(text ?? "[]"), relative]))
  )
  return Effect.asVoid(Effect.repeat(adding, { until: (isAdded) => isAdded }))
}
