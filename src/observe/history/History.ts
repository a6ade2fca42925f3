/**
 * A structured record of what runs did, built from their events and used to draw diagrams and timelines. The record can
 * be incomplete, because a run may be in progress or some events may not have been stored.
 */
import type { Cause } from "effect"
import type {
  BranchStarted,
  Caller,
  Compensating,
  InterruptReason,
  Joined,
  RunParked,
  Waiting
} from "../../core/types/Event.ts"

export interface History {
  /** Earliest known time, in milliseconds since the epoch. */
  readonly start: number
  /** The latest known time. Anything unfinished lasts at least until then. */
  readonly end: number
  /** The top-level runs. Child runs are nested inside their parents. */
  readonly runs: ReadonlyArray<RecordedRun>
}

/** Something that takes time, such as a run, an attempt or a wait. `end` is unset while it is in progress. */
export interface Period {
  start: number
  /**
   * The time of the start event, such as `AttemptStarted`, if known. When a run is loaded back into memory, it repeats
   * the start event. The new event overwrites this time.
   */
  reportedAt?: number
  end?: number | undefined
  ending?: Ending
  cause?: Cause.Cause<unknown>
}

/** Tracks a run's event times, to correct them if the system clock was set back. */
export interface EventClock {
  lastEventTime: number
  setBackMillis: number
}

export type Ending = "succeeded" | "failed" | "interrupted"

export interface RecordedRun extends Period {
  readonly workflow: string
  readonly runId: string
  readonly caller: Caller | undefined
  /** The state in which the run started, or `undefined` if its first events are missing. */
  readonly entry: string | undefined
  readonly clock: EventClock
  /** The run's current state, or the state or exit at which it ended. */
  place: string
  /** Whether the run has just been loaded back into memory, and has not re-entered its state yet. */
  isResumed: boolean
  /** The states that the run visited and the compensations that it ran, in order. */
  readonly steps: Array<RecordedVisit | RecordedUndo>
  /** Child runs that could not be matched to any of the run's recorded steps. */
  readonly children: Array<RecordedRun>
}

/** One stay in a state, from entering it until its transition takes effect. */
export interface RecordedVisit extends Period {
  readonly kind: "visit"
  readonly state: string
  readonly attempts: Array<RecordedAttempt>
  readonly waits: Array<RecordedWait>
  readonly signals: Array<RecordedSignal>
  /** The signal or timer whose handler ended this step, such as `on Cancel` or `after 1d`. */
  endedBy?: string
  /** How many times each custom event was emitted, by name. */
  readonly emitted: Map<string, number>
  readonly children: Array<RecordedRun>
  /** The state or exit that the run moved to next. */
  target?: string
  undoing?: RecordedUndo
}

export interface RecordedAttempt extends Period {
  readonly number: number
  /** The attempt's branches, keyed by name. The items of a forEach are keyed by index. */
  readonly branches: Map<BranchName, RecordedBranch>
  joined?: Joined<string>
}

/** The name of a branch or a forEach item. An unnamed item uses its index. */
export type BranchName = BranchStarted<string>["branch"]

export interface RecordedBranch extends Period {
  readonly name: BranchName
  /** How many times the branch's own retry policy retried it. */
  retries: number
  /** The failure that the branch's own `catch` replaced with a value. */
  recovered?: Cause.Cause<unknown>
  interruptReason?: InterruptReason | undefined
  undoing?: RecordedUndo
}

/** A reason why a run makes no progress, other than waiting for a signal, a timer or the like. */
export type Hold = "blocked" | "paused" | "queued"

/**
 * An event saying that a run is blocked, paused or queued. The dashboard builds these events from the journal, because
 * the engine has no event for a paused or queued run.
 */
export interface RunHeld extends RunParked {
  readonly hold: Hold
}

/** An undo that the dashboard has read from the journal, which knows exactly whose work it was. */
export interface StoredCompensating extends Compensating {
  /** The position of the undone step among the run's visits, or `undefined` if the undo is to mark no step. */
  readonly visitIndex: number | undefined
}

/** A period in which the run only waits. */
export interface RecordedWait extends Period {
  readonly for: Waiting<string>["for"] | "retry" | Hold
  readonly signals: ReadonlyArray<string>
  /** The wait's deadline, in milliseconds since the epoch. */
  readonly until: number | undefined
}

/** One execution of a compensation. */
export interface RecordedUndo extends Period {
  readonly kind: "undoing"
  readonly state: string
  readonly target: string | undefined
  readonly branch: BranchName | undefined
  /** Whether the work being undone was cut off before it produced a result. */
  readonly isUnfinished: boolean
}

export interface RecordedSignal {
  readonly time: number
  readonly name: string
}

/** Includes the workflow name, because runs of different workflows may have the same id. */
export const runKeyOf = ({ runId, workflow }: { readonly runId: string; readonly workflow: string }): string =>
  JSON.stringify([workflow, runId])

export const visitsOf = ({ steps }: RecordedRun): ReadonlyArray<RecordedVisit> =>
  steps.filter((step) => step.kind === "visit")

/** Returns the run's status at the end of its history, if that status is `blocked`, `paused` or `queued`. */
export const currentHold = (run: RecordedRun): Hold | undefined => {
  const wait = visitsOf(run).at(-1)?.waits.at(-1)
  if (wait === undefined || wait.end !== undefined) return undefined
  return wait.for === "blocked" || wait.for === "paused" || wait.for === "queued" ? wait.for : undefined
}

export const childRunsOf = (run: RecordedRun): ReadonlyArray<RecordedRun> =>
  visitsOf(run)
    .flatMap(({ children }) => children)
    .concat(run.children)

export const nameBranch = ({ name }: Pick<RecordedBranch, "name">): string =>
  typeof name === "number" ? `item ${name}` : name
