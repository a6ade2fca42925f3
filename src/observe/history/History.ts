/**
 * History of runs: visits with their attempts, branches and waits, compensations, and calls. Missing parts have not
 * happened yet, or were not stored.
 */
import type { Cause } from "effect"
import type { BranchStarted, Caller, Joined, RunParked, Waiting } from "../../core/types/Event.ts"

/** History of some runs. */
export interface History {
  /** Earliest known time, in milliseconds since the epoch. */
  readonly start: number
  /** Latest known time. Unfinished parts last at least until then. */
  readonly end: number
  /** Runs that no other run of this history calls. */
  readonly runs: ReadonlyArray<RecordedRun>
}

/** Part of a history with a start and, as far as is known, an end. */
export interface Stretch {
  start: number
  /**
   * Time of the event that reported the start; absent if that event is missing. If the run has parked since, this is the last such event.
   */
  reportedAt?: number
  end?: number | undefined
  /** Result of the part, if it is known. */
  ending?: Ending
  cause?: Cause.Cause<unknown>
}

/** Clock of a run, as far as its events show it. */
export interface Clock {
  /** Time of the last event. */
  last: number
  /** Total time by which the clock was set back, in milliseconds. */
  setBack: number
}

export type Ending = "succeeded" | "failed" | "interrupted"

export interface RecordedRun extends Stretch {
  readonly workflow: string
  readonly runId: string
  readonly caller: Caller | undefined
  /** State at which the run started; `undefined` if its first events are missing. */
  readonly entry: string | undefined
  readonly clock: Clock
  /** Present place of the run, or the place at which it has ended. */
  place: string
  /** Whether the run has just continued after it had parked in a journal. */
  isResumed: boolean
  /** Visits of the run, and the steps that it has undone, in their order. */
  readonly steps: Array<RecordedVisit | RecordedUndo>
  /** Callees of visits that are not known. */
  readonly callees: Array<RecordedRun>
}

/** Visit of a state, until its transition takes effect. */
export interface RecordedVisit extends Stretch {
  readonly kind: "visit"
  readonly state: string
  readonly attempts: Array<RecordedAttempt>
  readonly waits: Array<RecordedWait>
  readonly signals: Array<RecordedSignal>
  /** Signal or time whose function has ended the visit: `on Cancel`, `after 1d`. */
  endedBy?: string
  /** Number of emitted events, by name. */
  readonly emitted: Map<string, number>
  readonly callees: Array<RecordedRun>
  /** Target of the transition. */
  target?: string
  undoing?: RecordedUndo
}

/** One attempt of the work of a state. */
export interface RecordedAttempt extends Stretch {
  readonly number: number
  /** Branches by name, and items of a forEach by index. */
  readonly branches: Map<BranchName, RecordedBranch>
  joined?: Joined<string>
}

/** Name of a branch or an item. An item without a name has its index. */
export type BranchName = BranchStarted<string>["branch"]

export interface RecordedBranch extends Stretch {
  readonly name: BranchName
  /** Number of retries by the branch's own policy. */
  retries: number
  /** Cause that the branch's own catch has replaced by a value. */
  recovered?: Cause.Cause<unknown>
  undoing?: RecordedUndo
}

/** Status in which a run does no work although its state waits for nothing. */
export type Hold = "blocked" | "paused" | "queued"

/** The engine reports only blocks. The dashboard reads the other holds from the journal, and reports them with this event. */
export interface RunHeld extends RunParked {
  readonly hold: Hold
}

/** Time during which a visit only waits. */
export interface RecordedWait extends Stretch {
  readonly for: Waiting<string>["for"] | "retry" | Hold
  readonly signals: ReadonlyArray<string>
  /** Latest end of the wait, in milliseconds since the epoch. */
  readonly until: number | undefined
}

/** Undo of a step, in progress or ended. */
export interface RecordedUndo extends Stretch {
  readonly kind: "undoing"
  readonly state: string
  readonly target: string | undefined
  readonly branch: BranchName | undefined
  /** Whether the step was unfinished. */
  readonly isUnfinished: boolean
}

/** Signal that the run was sent during a visit. */
export interface RecordedSignal {
  readonly time: number
  readonly name: string
}

/** Returns a key of a run that is unique among all workflows. Runs of different workflows may have the same id. */
export const keyOf = ({ runId, workflow }: { readonly runId: string; readonly workflow: string }): string =>
  JSON.stringify([workflow, runId])

export const visitsOf = ({ steps }: RecordedRun): ReadonlyArray<RecordedVisit> =>
  steps.filter((step) => step.kind === "visit")

/** Returns the hold in which a run is at the end of the history. */
export const holdOf = (run: RecordedRun): Hold | undefined => {
  const wait = visitsOf(run).at(-1)?.waits.at(-1)
  if (wait === undefined || wait.end !== undefined) return undefined
  return wait.for === "blocked" || wait.for === "paused" || wait.for === "queued" ? wait.for : undefined
}

export const calleesOf = (run: RecordedRun): ReadonlyArray<RecordedRun> =>
  visitsOf(run)
    .flatMap(({ callees }) => callees)
    .concat(run.callees)

/** Name of a branch, or the index of an item. */
export const nameBranch = ({ name }: Pick<RecordedBranch, "name">): string =>
  typeof name === "number" ? `item ${name}` : name
