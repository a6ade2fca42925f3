/** Records that belong to a run, and are stored beside the values of its store. */
import { tryOr } from "../../core/base/tryOr.ts"
import type { EndedGenerations } from "../../core/engine/idempotency/idempotencyKeys.ts"
import { isEncoded } from "../journal/encodedJournal.ts"
import type { Change, LoadedRun, RunRecord, Visit } from "../journal/Journal.ts"
import {
  behindCell,
  earlierCell,
  finalCell,
  leftCell,
  movingCell,
  overdueCell,
  separateCell,
  successorCell
} from "../journal/storedNames.ts"
import { declareEntry, declareOwnEntry, type Entries } from "./declareRecord.ts"
import type { OnceRecord } from "./once.ts"

/** `aside`: a catch has chosen the transition, or a handler with a key of its own. `moved`: an operator or a migration has. */
export type Left = "aside" | "moved"

const leftEntry = declareOwnEntry<[seq: number, how: Left, to?: number]>(leftCell)

/** Says how a run has left a visit whose work has not chosen the transition. `to` is the first visit that an operator may have ordered again. */
export const writeLeft = (run: number, seq: number, how: Left, to?: number): Entries =>
  to === undefined ? leftEntry.write(run, seq, how) : leftEntry.write(run, seq, how, to)

/** Reads how a run has left the visit `seq`, from the store at the start of the next one. */
export const readLeft = (
  key: number,
  seq: number,
  cells: Entries
): { readonly how?: Left | undefined; readonly to?: number | undefined } => {
  const [ofVisit, how, to] = leftEntry.read({ cells, key })
  return ofVisit === seq ? { how, to } : {}
}

const overdueEntry = declareOwnEntry<[seq: number, what: string]>(overdueCell)

/** Returns the change that stores the overdue function for which a visit waits. Without `what`, it removes the entry. */
export const writeOverdue = (run: number, seq: number, what: string | undefined): Change => ({
  run,
  seq,
  cells: what === undefined ? { [overdueCell]: null } : overdueEntry.write(run, seq, what)
})

/** Returns what the present visit of a run waits for. A retry may have copied the entry of another visit. */
export const readOverdue = (run: LoadedRun): string | undefined => {
  const [seq, what] = isEncoded(run.cells[overdueCell] ?? "") ? [] : overdueEntry.read(run)
  return seq === run.visit.seq ? what : undefined
}

export const finalEntry = declareOwnEntry<[seq: number]>(finalCell)

/** Reads the number of the last visit to a final state or exit. Without a readable entry it is 0, so all visits are searched for steps. */
export const readSince = (run: LoadedRun): number =>
  finalCell in run.cells ? tryOr(() => finalEntry.read(run)[0] ?? 0, 0) : 0

export const successorEntry = declareOwnEntry<[id: string]>(successorCell)

/** Signals that have ended the visit `seq`, or its branches. */
export interface Moving {
  readonly seq: number
  /** `key`: the handler has read its idempotency key. `store`: it has changed a value of the store that it has not simply replaced. */
  readonly signals: ReadonlyArray<{ readonly n: number; readonly key?: true; readonly store?: true }>
  /** Numbers of the signals that branches have taken. */
  readonly branches?: ReadonlyArray<number>
}

export const movingEntry = declareEntry<Moving | undefined>(movingCell, undefined)

/** Whether the id of a signal is free again after a retry, by the number of its message. */
export const behindEntry = declareEntry<Readonly<Record<number, boolean>>>(behindCell, {})

/** Values of some store `keys` as texts, with their version and the number of their visit. A key without a value was removed. */
export interface SeparateStore {
  readonly version: number
  readonly seq: number
  readonly keys: ReadonlyArray<string>
  readonly cells: Readonly<Record<string, string>>
  /** Version of the input, if a process without the migration has moved the run back to a visit of an older one. */
  readonly inputVersion?: number | undefined
}

export const separateEntry = declareEntry<SeparateStore | undefined>(separateCell, undefined)

/** What decides the keys that the work of a visit had. `id` and `origin` are those of its run. */
export interface EarlierWork extends Pick<RunRecord, "id" | "origin"> {
  readonly seq: number
  /** Generations that had ended within the visit. */
  readonly lives?: EndedGenerations | undefined
  /** Whether later work has chosen the transition, or still had a step to undo at the end of its run; only if generations have ended. */
  readonly isComplete?: boolean
  /** Pieces that were undone after the visit. */
  readonly undone?: ReadonlyArray<string> | undefined
  /** Pieces that have a compensation; only if generations have ended. */
  readonly compensated?: ReadonlyArray<string> | undefined
  /** Signal whose function had the key of the visit: its number if the run still has it, otherwise `taken`; `unknown` if the retry did not know the state. */
  readonly signal?: number | "taken" | "unknown" | undefined
  /** What the visit has used its keys for, by the name of the use. */
  readonly uses?: Readonly<Record<string, number>> | undefined
  /** Only an earlier release writes it: a callee has failed in the visit, and the work of the state has got a new key. */
  readonly isRenewed?: true
  /** What `Durable.once` has done in the visit. Earlier releases do not write it. */
  readonly once?: OnceRecord | undefined
  /** Work that the visit has repeated itself. */
  readonly before?: EarlierWork | undefined
}

export interface EarlierVisit extends Pick<Visit, "place" | "payload" | "version"> {
  readonly work: EarlierWork
  /**
   * Present if the visit is that of a callee with another input, was blocked before some of its work, or an operator has ordered
   * its work again. It may be the same work or not.
   */
  readonly isOther?: true
}

/** Visits that a retry may repeat, in the run whose keys begin with `origin`. */
export const earlierEntry = declareEntry<
  { readonly origin: string; readonly visits: ReadonlyArray<EarlierVisit> } | undefined
>(earlierCell, undefined)
