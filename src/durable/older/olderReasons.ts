/** Reads the failures and reasons that releases up to 0.12.0 stored in another form, or left behind. */

import { lastInstant } from "../../core/engine/time/time.ts"
import { isFallback, nameOfBranch } from "../encoding/storedBranches.ts"
import type { CheckpointData } from "../journal/checkpointData.ts"
import { parseStored } from "../journal/encodedText.ts"
import type { Part, PartKey } from "../journal/Journal.ts"
import { calledPartNumber, isUndoReason, type UndoReason } from "../records/parts.ts"
import { readGeneration } from "../versions/completedParts.ts"

/** Returns the same `parts` if none of them is such a row. */
export const convertReasons = (
  parts: ReadonlyArray<Part>,
  checkpoint: CheckpointData
): { readonly parts: ReadonlyArray<Part>; readonly outdatedRows: ReadonlyArray<PartKey> } => {
  if (!parts.some(({ kind }) => kind === "aside")) return { parts, outdatedRows: [] }
  const isLeftBehind = hasWorkedSince(parts)
  const outdatedRows: Array<PartKey> = []
  const converted = parts.flatMap((part) => {
    if (part.kind !== "aside") return part
    const reason: UndoReason | undefined = isUndoReason(part)
      ? JSON.parse(part.value)
      : readFailureRow(part, checkpoint)
    if (reason !== undefined && !isLeftBehind(reason))
      return isUndoReason(part) ? part : { ...part, value: JSON.stringify(reason) }
    outdatedRows.push({ seq: part.seq, n: part.n })
    return []
  })
  return { parts: parts.every((part, index) => part === converted[index]) ? parts : converted, outdatedRows }
}

/**
 * Some caught failures of branches had a row with an ordinary number. Such a row counts only while the checkpoint's
 * `failureRows` includes it.
 */
const readFailureRow = ({ n, value }: Part, { failureRows }: CheckpointData): UndoReason | undefined =>
  n >= (failureRows ?? Infinity) ? { ...parseStored(value), at: lastInstant, after: n + 1 } : undefined

const kindsWithoutWork = new Set<Part["kind"]>(["aside", "over", "reply", "target", "list"])

/**
 * Releases 0.6.0 and 0.7.0 left rows behind when their work started again. The returned function says whether `parts`
 * show later work than the reason.
 */
const hasWorkedSince = (parts: ReadonlyArray<Part>): ((reason: UndoReason) => boolean) => {
  const lastWork = new Map<string | undefined, number>()
  let lastOfAll = 0
  for (const part of parts) {
    const { kind } = part
    if (kindsWithoutWork.has(kind) || isFallback(part)) continue
    const branch = kind === "run" ? readGeneration(part).branch?.name : nameOfBranch(part)
    // `calledPartNumber` is its own inverse.
    const n = kind === "called" ? calledPartNumber(part.n) : part.n
    lastWork.set(branch, Math.max(n, lastWork.get(branch) ?? 0))
    lastOfAll = Math.max(lastOfAll, n)
  }
  return ({ after = Infinity, branch }) => (branch === undefined ? lastOfAll : (lastWork.get(branch) ?? 0)) >= after
}
