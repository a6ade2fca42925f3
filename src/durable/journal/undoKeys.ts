/**
 * Chooses the row keys under which the results of undos are stored.
 *
 * No execution needs these rows, so they must not be loaded with the run. Each visit therefore has two negative values of
 * `seq` for them, and a row keeps the `n` of the step that was undone. For the step `(3, 7)`, the latest failure of its
 * undo is at `(-8, 7)`, and its final result at `(-7, 7)`.
 */
import type { PartKey } from "./Journal.ts"

export const undoKeyOf = ({ n, seq }: PartKey, hasFailed: boolean): PartKey => ({
  seq: -2 * seq - (hasFailed ? 2 : 1),
  n
})

/** The inverse of `undoKeyOf`. */
export const undoneStepKeyOf = ({ n, seq }: PartKey): PartKey => ({ seq: Math.floor((-1 - seq) / 2), n })

/** The arguments of `Journal.undos` that select the visits `from` to `to`. */
export const undoKeyRange = (from: number, to: number): { readonly after: PartKey; readonly lastSeq: number } => ({
  after: { seq: -2 * to - 3, n: 2 ** 31 - 1 },
  lastSeq: -2 * from - 1
})
