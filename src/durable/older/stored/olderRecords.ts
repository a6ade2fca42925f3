/**
 * Turns the progress that releases up to 0.12.0 stored into work records. They kept retries, timeouts and failures in the
 * checkpoint, and gave the reason for a catch or an undo a row of kind `aside`. The entries keep their names.
 */

import { Array } from "effect"
import { parseCallingGeneration } from "../../../core/engine/names/idempotencyKeys.ts"
import { lastInstant } from "../../../core/engine/time/time.ts"
import { isFallback, nameOfBranch } from "../../encoding/storedBranches.ts"
import type { AttemptDelay, CheckpointData, Position } from "../../journal/checkpointData.ts"
import { parseCheckpoint } from "../../journal/checkpointData.ts"
import { isEncoded, parseStored } from "../../journal/encodedText.ts"
import type { LoadedRun, Part, PartKey } from "../../journal/Journal.ts"
import { workRecordNumbers } from "../../journal/progressRows.ts"
import { calledPartNumber } from "../../records/parts.ts"
import type { WorkEntry } from "../../records/workRecords.ts"
import { addressOf, isUndoEntry, toWorkRecordRow } from "../../records/workRecords.ts"

interface OlderReason extends Omit<WorkEntry, "handledAt" | "position"> {
  readonly name: string
  readonly branch: string | undefined
  readonly at: number
  /** The first row number that was unused at the time. */
  readonly after?: number | undefined
  readonly timeout?: Position
}

const isReasonRow = ({ kind }: Part): boolean => kind === "aside"

const hasOlderProgress = (run: LoadedRun, { failures, positions }: CheckpointData): boolean =>
  (failures ?? positions) !== undefined || run.parts.some(isReasonRow)

/**
 * Returns the run as it would be stored with work records. `added` are the rows that the journal does not have yet, and
 * `outdated` those that they replace.
 */
export const withWorkRecords = (
  run: LoadedRun
): { readonly run: LoadedRun; readonly added: ReadonlyArray<Part>; readonly outdated: ReadonlyArray<PartKey> } => {
  const checkpoint = parseCheckpoint(run.notes)
  if (!hasOlderProgress(run, checkpoint)) return { run, added: [], outdated: [] }
  const { failureRows: _, failures = "{}", positions, ...rest } = checkpoint
  const entries = new Map<string, WorkEntry>()
  for (const [name, position] of Object.entries(positions ?? {})) entries.set(name, { position })
  for (const [name, cause] of Object.entries<string>(parseStored(failures)))
    entries.set(name, {
      ...entries.get(name),
      cause,
      layers: name.startsWith("state policy") ? rest.layers : undefined
    })
  for (const { after: _, at, branch: __, name, timeout, ...reason } of readReasons(run.parts, checkpoint))
    entries.set(name, { ...reason, position: timeout, handledAt: at })

  const outdated = run.parts.filter(isReasonRow).map(({ n, seq }) => ({ seq, n }))
  // The write that deletes a row must not add another under the same number.
  const first = outdated.reduce<number>(
    (next, { n }) => (n < 0 ? Math.max(next, n + 1) : next),
    workRecordNumbers.first
  )
  const { place, seq } = run.visit
  const added = Object.values(Array.groupBy([...entries], ([name]) => `:${addressOf(name)}`)).map((record, index) =>
    toWorkRecordRow({ seq, n: first + index }, place, JSON.stringify(Object.fromEntries(record)))
  )
  const converted: CheckpointData = {
    ...rest,
    delays: rest.delays ?? olderDelays(run, checkpoint),
    ...(positions !== undefined && !rest.wasInterrupted && { wasIdle: true })
  }
  const notes = (checkpoint.failures ?? positions) === undefined ? run.notes : JSON.stringify(converted)
  return {
    run: { ...run, notes, parts: [...run.parts.filter((part) => !isReasonRow(part)), ...added] },
    added,
    outdated
  }
}

/** Only a retry that was still going on has an `error`. */
export const olderDelays = (run: LoadedRun, { positions = {} }: CheckpointData): ReadonlyArray<AttemptDelay> =>
  Object.entries(positions).flatMap(([name, { count = 0, error, until }]) => {
    // Without the journal's codec, only its time shows that a rollback is waiting for a position.
    const isOfUndo = isEncoded(name) ? run.status === "undoing" && until === (run.wakeAt ?? until) : isUndoEntry(name)
    return error === undefined ? [] : { count, error, until, ...(isOfUndo && { isOfUndo }) }
  })

const readReasons = (
  parts: ReadonlyArray<Part>,
  { failureRows = Infinity }: CheckpointData
): ReadonlyArray<OlderReason> => {
  const reasons = parts.filter(isReasonRow).flatMap(({ n, value }): OlderReason | ReadonlyArray<never> => {
    if (n < 0) return parseStored(value)
    // Some caught failures had a row with an ordinary number, which counts only while `failureRows` includes it.
    return n >= failureRows ? { ...parseStored(value), at: lastInstant, after: n + 1 } : []
  })
  const isLeftBehind = hasWorkedSince(parts)
  return reasons.filter((reason) => !isLeftBehind(reason))
}

const kindsWithoutWork = new Set<Part["kind"]>(["aside", "over", "reply", "target", "list"])

/**
 * Releases 0.6.0 and 0.7.0 left rows behind when their work started again. The returned function says whether `parts`
 * show later work than the reason.
 */
const hasWorkedSince = (parts: ReadonlyArray<Part>): ((reason: OlderReason) => boolean) => {
  const lastWork = new Map<string | undefined, number>()
  let lastOfAll = 0
  for (const part of parts) {
    const { kind } = part
    if (kindsWithoutWork.has(kind) || isFallback(part)) continue
    const branch = kind === "run" ? branchOfCall(part) : nameOfBranch(part)
    // `calledPartNumber` is its own inverse.
    const n = kind === "called" ? calledPartNumber(part.n) : part.n
    lastWork.set(branch, Math.max(n, lastWork.get(branch) ?? 0))
    lastOfAll = Math.max(lastOfAll, n)
  }
  return ({ after = Infinity, branch }) => (branch === undefined ? lastOfAll : (lastWork.get(branch) ?? 0)) >= after
}

const branchOfCall = ({ name }: Part): string | undefined => parseCallingGeneration(name).branch?.name
