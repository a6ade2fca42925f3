/** The rules of the work records, as pure functions: what each event does to a record, and which entries are stored. */

import { Cause, Record, Struct } from "effect"
import {
  branchRecord,
  branchRecordKinds,
  losingBranchRecord,
  parseHandlerCatchRecord,
  parsePolicyRecord,
  undoingBranchRecord
} from "../../../core/engine/names/storedNames.ts"
import type { Pause, Position } from "../../journal/checkpointData.ts"
import type { WorkEntry, WorkRecord } from "../../records/workRecords.ts"
import { isUndoEntry, isWorkAddress } from "../../records/workRecords.ts"
import { isCompensationFailed } from "./nextStatus.ts"

export interface LiveEntry extends WorkEntry<Cause.Cause<unknown>> {
  /**
   * Set while a restart should not see the entry. An attempt that is interrupted gets its whole timeout again, and a
   * guard may have another attempt running that the failure says nothing about.
   */
  readonly isProvisional?: boolean
}

export type LiveRecord = WorkRecord<LiveEntry>

export type RecordEvent =
  | { readonly _tag: "set"; readonly name: string; readonly entry: LiveEntry | undefined }
  /** The retry at `layer` of a branch will make another attempt. */
  | { readonly _tag: "branchRetried"; readonly branch: string; readonly layer: number }
  | { readonly _tag: "stateRetried" }
  /** All of the run's work is waiting. */
  | { readonly _tag: "idle" }
  /** The run is unloaded while some of its work is executing. */
  | { readonly _tag: "interrupted" }
  /** `startsAfresh` is set if an operator's retry will give the work all its attempts and time again. */
  | {
      readonly _tag: "blocked"
      readonly hasFailed: boolean
      readonly startsAfresh: boolean
      readonly keepsLosers: boolean
    }
  /** An operator has retried the run at `at`, and has asked for new children in place of those of `replaced`. */
  | {
      readonly _tag: "reopened"
      readonly at: number
      readonly keepsLosers: boolean
      readonly replaced: ReadonlySet<string>
    }
  | { readonly _tag: "delaysEnded"; readonly at: number }
  | { readonly _tag: "resumed"; readonly pause: Pause }
  /** A migration has moved the run to another state, whose work the old failures must not replace. */
  | { readonly _tag: "moved" }

export const isLoser = (name: string): boolean => name.startsWith(losingBranchRecord(""))

/** Whether an entry is a failure on its way to a `.catch`, or to the state's `.retry`. */
export const isCaught = (name: string): boolean =>
  (parsePolicyRecord(name) ?? parseHandlerCatchRecord(name)) !== undefined

export const countRetries = (position: Position | undefined): number =>
  (position?.count ?? 0) + (position?.innerCount ?? 0)

/** Returns the record at `address` after `event`. Entries that the event does not concern stay the same objects. */
export const applyEvent = (address: string, record: LiveRecord, event: RecordEvent): LiveRecord => {
  switch (event._tag) {
    case "set":
      return event.entry === undefined ? Record.remove(record, event.name) : { ...record, [event.name]: event.entry }
    case "branchRetried":
      return afterBranchRetry(record, event)
    case "stateRetried":
      return isWorkAddress(address) ? {} : record
    case "idle":
      return Record.map(record, confirm)
    case "interrupted":
      return Record.map(record, (entry) => (entry.cause === undefined ? entry : confirm(entry)))
    case "blocked":
      return Record.filter(record, (entry, name) => outlivesBlock(name, entry, event))
    case "reopened":
      return Record.filter(record, ({ handledAt = Infinity, hasGivenUpChild }, name) => {
        if (handledAt >= event.at) return true
        return hasGivenUpChild ? !event.replaced.has(address) : event.keepsLosers && isLoser(name)
      })
    case "delaysEnded":
      return mapPositions(record, (position) =>
        position.error !== undefined && position.until > event.at ? { ...position, until: event.at } : position
      )
    case "resumed":
      return mapPositions(record, (position) => afterPause(position, event.pause))
    case "moved":
      return isUndoEntry(address) ? record : {}
  }
}

const confirm = (entry: LiveEntry): LiveEntry => (entry.isProvisional ? { ...entry, isProvisional: false } : entry)

const mapPositions = (record: LiveRecord, change: (position: Position) => Position): LiveRecord =>
  Record.map(record, (entry) => {
    const position = entry.position && change(entry.position)
    return position === entry.position ? entry : { ...entry, position }
  })

/** Everything inside the retry starts afresh. Its retries are still counted, because they are part of `attempt`. */
const afterBranchRetry = (
  record: LiveRecord,
  { branch, layer }: { readonly branch: string; readonly layer: number }
): LiveRecord => {
  const name = branchRecord(branch, "retry", layer)
  const { position } = record[name] ?? {}
  const inner = new Set([undoingBranchRecord(branch)])
  let innerCount = position?.innerCount ?? 0
  for (let at = 0; at < layer; at++) {
    innerCount += countRetries(record[branchRecord(branch, "retry", at)]?.position)
    for (const kind of Struct.keys(branchRecordKinds)) inner.add(branchRecord(branch, kind, at))
  }
  const outer = Record.filter(record, (_, name) => !inner.has(name))
  return position === undefined || innerCount === 0
    ? outer
    : { ...outer, [name]: { position: { ...position, innerCount } } }
}

/**
 * A failure may hold personal data, so a block keeps only what an operator's retry needs. A call whose child was cancelled
 * cannot be made again. A loser that was called again could overtake a winner that has already shipped. And unless the
 * state has failed, the block has only interrupted a catch.
 */
const outlivesBlock = (
  name: string,
  { handledAt, hasGivenUpChild }: LiveEntry,
  { hasFailed, keepsLosers, startsAfresh }: RecordEvent & { readonly _tag: "blocked" }
): boolean => {
  if (handledAt === undefined) return !startsAfresh
  return hasGivenUpChild === true || (isLoser(name) ? keepsLosers : !hasFailed && isCaught(name))
}

/** A pause uses up neither a timeout, nor a schedule with a time limit, such as `Schedule.upTo`. */
const afterPause = (position: Position, { from, to }: Pause): Position => {
  const { count, isPausable, resumedAt, since, until } = position
  if (resumedAt === to) return position
  if (isPausable) return until > from ? { ...position, resumedAt: to, until: until + to - from } : position
  if (count === undefined || since === undefined) return position
  return { ...position, resumedAt: to, since: since + Math.max(0, to - Math.max(until, from)) }
}

export interface StorageFacts {
  /** Whether the state has undone any work. Repeating such work would give it a new idempotency key. */
  readonly hasUndoneWork: boolean
  /** Whether the run is executed by calls of `Durable.work`, each of which would repeat the work. */
  readonly restartsOften: boolean
  /** Whether this is the failure of a branch that has changed the store inside a guard that the user wrote. */
  isGuardedChange(name: string): boolean
  /** Whether the journal gives this failure back unchanged, with its class and fields. */
  survivesJournal(cause: Cause.Cause<unknown>): boolean
}

/** Whether a restart may rely on an entry. If a failure is left out, its attempt is repeated under the same key. */
export const isStored = (
  name: string,
  { cause, handledAt, isProvisional }: LiveEntry,
  facts: StorageFacts
): boolean => {
  if (isProvisional) return false
  if (cause === undefined || handledAt !== undefined || isUndoEntry(name)) return true
  // The guard may answer a replayed failure with another attempt, which would count the changes twice.
  if (facts.isGuardedChange(name)) return false
  // A winner that is not stored runs again, and may be slow this time. So losers race again, unless they were undone.
  if (isLoser(name) && Cause.hasInterruptsOnly(cause)) return facts.hasUndoneWork
  // The next process tries a child's failed compensation again, so that failure may no longer be true.
  const isUndone = facts.hasUndoneWork && !cause.reasons.some(isCompensationFailed)
  // Repeating a call is better than giving a join function an error that has lost its class.
  return isUndone || facts.restartsOften || facts.survivesJournal(cause)
}
