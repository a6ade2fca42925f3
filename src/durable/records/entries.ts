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
 * Records that something other than the state's main handler ended visit `seq` (one execution of a state). If an
 * operator moved the run back to redo earlier steps, `to` is the visit number of the first such step.
 */
export const writeDeparture = (run: number, seq: number, how: DepartureKind, to?: number): Entries =>
  to === undefined ? departureEntry.write(run, seq, how) : departureEntry.write(run, seq, how, to)

/**
 * Reads what `writeDeparture` recorded for visit `seq`. `cells` must be the store as of the start of the next visit.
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
 * Returns a change that marks the run as waiting for an interrupted user function's Promise. Passing no `description`
 * removes the mark.
 */
export const writeOverdue = (run: number, seq: number, description: string | undefined): Change => ({
  run,
  seq,
  cells: description === undefined ? { [overdueFunctionEntryName]: null } : overdueEntry.write(run, seq, description)
})

/**
 * Describes the interrupted user function that the run is still waiting for. A retry may copy this record from an
 * earlier state, so we check its `seq`.
 */
export const readOverdue = (run: LoadedRun): string | undefined => {
  const [seq, description] = isEncoded(run.cells[overdueFunctionEntryName] ?? "") ? [] : overdueEntry.read(run)
  return seq === run.visit.seq ? description : undefined
}

export const finalEntry = declareOwnEntry<[seq: number]>(finalVisitEntryName)

/**
 * Returns the number of the run's last visit to a `final` state or exit, which is where a rollback stops. Returns 0 if
 * that number is missing or unreadable, so that all visits are searched.
 */
export const readLastFinalVisit = (run: LoadedRun): number =>
  finalVisitEntryName in run.cells ? tryOr(() => finalEntry.read(run)[0] ?? 0, 0) : 0

export const successorEntry = declareOwnEntry<[id: string]>(successorEntryName)

/**
 * The signals that caused the transition out of visit `seq` (one execution of a state), or that completed the state's
 * branches. A retry uses this record to decide which signals may be sent again.
 */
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

/**
 * Lists the signals whose transitions a retry has reverted. Maps each message number to whether the signal may be sent
 * again with the same id.
 */
export const rewoundSignalsEntry = declareEntry<Readonly<Record<number, boolean>>>(rewoundSignalsEntryName, {})

/**
 * Store values written by a newer definition `version`. Until the run's next transition, a process with an older
 * definition may still pick up the run. That process could not read these values, so they are stored separately. A key
 * that is in `keys` but not in `cells` has been removed.
 */
export interface SeparateStore {
  readonly version: number
  readonly seq: number
  readonly keys: ReadonlyArray<string>
  readonly cells: Readonly<Record<string, string>>
  /**
   * The definition version of the run's input. Moving a run back to an older version's step does not convert its input.
   * Only set in that case.
   */
  readonly inputVersion?: number | undefined
}

export const separateStoreEntry = declareEntry<SeparateStore | undefined>(separateStoreEntryName, undefined)

/**
 * Everything needed to reconstruct the idempotency keys of a visit (one execution of a state) from before a retry. `id`
 * and `origin` identify the run that made the visit.
 */
export interface EarlierWork extends Pick<RunRecord, "id" | "origin"> {
  readonly seq: number
  /** How often the state and each of its branches were undone and restarted. Each restart has a new idempotency key. */
  readonly lives?: EndedGenerations | undefined
  /**
   * Only set together with `lives`. The meaning depends on how the visit ended:
   * - The run left the state: true if the main handler chose the transition.
   * - The run ended in the state: true if a step still needed undoing.
   */
  readonly isComplete?: boolean
  /** Names what a later rollback has undone: the state itself, or individual branches. */
  readonly undone?: ReadonlyArray<string> | undefined
  /** Names what has a compensation: the state itself, or individual branches. Only set if `lives` is set. */
  readonly compensated?: ReadonlyArray<string> | undefined
  /**
   * The signal whose handler received the state's idempotency key:
   *
   * - a message number, if the signal is still in the inbox;
   * - `taken`, if the signal was consumed;
   * - `unknown`, if the process that retried the run did not know the state.
   */
  readonly signal?: number | "taken" | "unknown" | undefined
  /**
   * What each idempotency key was used for, such as the hash of a child's input. The property names come from
   * `usageName`.
   */
  readonly uses?: Readonly<Record<string, number>> | undefined
  /**
   * Set if a child workflow failed during the visit, and the state's work then got a new idempotency key. Only an older
   * release writes this.
   */
  readonly isRenewed?: true
  /** The visit's `Durable.once` results. Older releases do not write this. */
  readonly once?: OnceRecord | undefined
  readonly before?: EarlierWork | undefined
}

export interface EarlierVisit extends Pick<Visit, "place" | "payload" | "version"> {
  readonly work: EarlierWork
  /**
   * Normally, entering the same state with an equal payload counts as repeating this visit. This flag turns that rule
   * off. It is set if the visit belonged to a child run with a different input, was blocked partway through, or was
   * rewound by an operator.
   */
  readonly isOther?: true
}

/**
 * The visits from before a retry. The retried run may repeat them. `origin` is the run's idempotency key prefix. A
 * different prefix means that this record was copied from another run.
 */
export const earlierVisitsEntry = declareEntry<
  { readonly origin: string; readonly visits: ReadonlyArray<EarlierVisit> } | undefined
>(earlierVisitsEntryName, undefined)
