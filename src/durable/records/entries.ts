/**
 * The bookkeeping records that Sluice keeps for each run, alongside the run's store values. They are stored as JSON, so
 * their field names must not change.
 */
import { tryOr } from "../../core/base/tryOr.ts"
import type { EndedGenerations } from "../../core/engine/idempotency/idempotencyKeys.ts"
import { isEncoded } from "../journal/encodedJournal.ts"
import type { Change, LoadedRun, RunRecord, Visit } from "../journal/Journal.ts"
import {
  departureEntryName,
  earlierVisitsEntryName,
  finalVisitEntryName,
  overdueFunctionEntryName,
  rewoundSignalsEntryName,
  separateStoreEntryName,
  successorEntryName,
  transitionSignalsEntryName
} from "../journal/storedNames.ts"
import { declareEntry, declareOwnEntry, type Entries } from "./declareRecord.ts"
import type { OnceRecord } from "./once.ts"

/**
 * What moved a run out of a state, if not the state's main handler. `aside` means a `catch`, or a signal or timer
 * handler with its own idempotency key. `moved` means an operator or a migration.
 */
export type DepartureKind = "aside" | "moved"

const departureEntry = declareOwnEntry<[seq: number, how: DepartureKind, to?: number]>(departureEntryName)

/**
 * Records that something other than the state's own work chose the transition out of visit `seq`. If an operator moved
 * the run back, `to` is the first visit whose work they may have asked to repeat.
 */
export const writeDeparture = (run: number, seq: number, how: DepartureKind, to?: number): Entries =>
  to === undefined ? departureEntry.write(run, seq, how) : departureEntry.write(run, seq, how, to)

/**
 * Reads whether a `catch`, an operator or the like moved the run out of visit `seq`. `cells` must be the store as of
 * the start of the next visit.
 */
export const readDeparture = (
  key: number,
  seq: number,
  cells: Entries
): { readonly how?: DepartureKind | undefined; readonly to?: number | undefined } => {
  const [recordedSeq, how, to] = departureEntry.read({ cells, key })
  return recordedSeq === seq ? { how, to } : {}
}

const overdueEntry = declareOwnEntry<[seq: number, what: string]>(overdueFunctionEntryName)

/**
 * Returns a change that records which interrupted function the run is still waiting for. Passing no `description`
 * removes the record.
 */
export const writeOverdue = (run: number, seq: number, description: string | undefined): Change => ({
  run,
  seq,
  cells: description === undefined ? { [overdueFunctionEntryName]: null } : overdueEntry.write(run, seq, description)
})

/**
 * Describes the interrupted function that the run is still waiting for. Ignores an entry from another visit, which a
 * retry may have copied.
 */
export const readOverdue = (run: LoadedRun): string | undefined => {
  const [seq, description] = isEncoded(run.cells[overdueFunctionEntryName] ?? "") ? [] : overdueEntry.read(run)
  return seq === run.visit.seq ? description : undefined
}

export const finalEntry = declareOwnEntry<[seq: number]>(finalVisitEntryName)

/**
 * Returns the number of the run's last visit to a final state or exit, which is where a rollback stops. Returns 0 if
 * the entry is missing or unreadable, so that all visits are searched.
 */
export const readLastFinalVisit = (run: LoadedRun): number =>
  finalVisitEntryName in run.cells ? tryOr(() => finalEntry.read(run)[0] ?? 0, 0) : 0

export const successorEntry = declareOwnEntry<[id: string]>(successorEntryName)

/** The signals that ended visit `seq` or its branches. A retry uses them to decide which signals may be sent again. */
export interface TransitionSignals {
  readonly seq: number
  /**
   * `key` is set if the signal's handler read its idempotency key. `store` is set if the handler updated a store value
   * rather than simply overwriting it.
   */
  readonly signals: ReadonlyArray<{ readonly n: number; readonly key?: true; readonly store?: true }>
  /** The message numbers of the signals that branches have consumed. */
  readonly branches?: ReadonlyArray<number>
}

export const transitionSignalsEntry = declareEntry<TransitionSignals | undefined>(transitionSignalsEntryName, undefined)

/** For each signal that a retry has rewound, by message number: whether its id may be used again. */
export const rewoundSignalsEntry = declareEntry<Readonly<Record<number, boolean>>>(rewoundSignalsEntryName, {})

/**
 * Store values that are already in the form of a newer `version` than the run's, and so are kept apart until its next
 * transition. A key that is in `keys` but not in `cells` has been removed.
 */
export interface SeparateStore {
  readonly version: number
  readonly seq: number
  readonly keys: ReadonlyArray<string>
  readonly cells: Readonly<Record<string, string>>
  /**
   * The definition version of the run's input. Set if a process that lacked the migration moved the run back to a step
   * of an older version.
   */
  readonly inputVersion?: number | undefined
}

export const separateStoreEntry = declareEntry<SeparateStore | undefined>(separateStoreEntryName, undefined)

/**
 * Everything needed to reconstruct the idempotency keys that were used in a visit before a retry. `id` and `origin`
 * identify the run that made the visit.
 */
export interface EarlierWork extends Pick<RunRecord, "id" | "origin"> {
  readonly seq: number
  /**
   * Records which work was undone and restarted during the visit, since each restart (a new "generation") has a new
   * idempotency key.
   */
  readonly lives?: EndedGenerations | undefined
  /**
   * Whether the state's handler finished and chose the transition, or still had a step to undo when the run ended. Only
   * set if `lives` is.
   */
  readonly isComplete?: boolean
  /** The work (such as the state itself or a branch) that a later rollback has undone, by name. */
  readonly undone?: ReadonlyArray<string> | undefined
  /** The work (such as the state itself or a branch) that has a compensation, by name. Only set if `lives` is. */
  readonly compensated?: ReadonlyArray<string> | undefined
  /**
   * The signal whose handler received the visit's idempotency key: its message number if it is still in the inbox, and
   * otherwise `taken`. It is `unknown` if the process that retried the run did not know the state.
   */
  readonly signal?: number | "taken" | "unknown" | undefined
  /** Records what the visit used its idempotency keys for, such as a hash of a child's input, by usage name. */
  readonly uses?: Readonly<Record<string, number>> | undefined
  /**
   * Set if a child workflow failed during the visit, and the state's work then got a new idempotency key. Only an older
   * release writes this.
   */
  readonly isRenewed?: true
  /** The visit's `Durable.once` results. Older releases do not write this. */
  readonly once?: OnceRecord | undefined
  /** If this visit was itself a repeat after an earlier retry, the work that it repeated. */
  readonly before?: EarlierWork | undefined
}

export interface EarlierVisit extends Pick<Visit, "place" | "payload" | "version"> {
  readonly work: EarlierWork
  /**
   * Set if we cannot tell whether a matching new visit is the same work. That happens if this visit belonged to a child
   * with a different input, was blocked partway through, or an operator asked for its work to be done again.
   */
  readonly isOther?: true
}

/**
 * The visits that a retried run may repeat. `origin` is the run's idempotency key prefix, which shows whether the entry
 * was copied from another run.
 */
export const earlierVisitsEntry = declareEntry<
  { readonly origin: string; readonly visits: ReadonlyArray<EarlierVisit> } | undefined
>(earlierVisitsEntryName, undefined)
