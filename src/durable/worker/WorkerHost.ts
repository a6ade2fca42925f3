/** The parts of a worker that the execution of one run needs. */

import type { Clock, Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Hooks } from "../../core/engine/model.ts"
import type { TelemetryConfig } from "../../core/engine/telemetry/RunTelemetry.ts"
import type { GraphSignal } from "../../core/graph/Graph.ts"
import type { Change, Committed, Journal, Message } from "../journal/Journal.ts"
import type { LeftFunctions } from "./AbandonedFunctions.ts"
import type { WorkflowCode } from "./CompiledWorkflow.ts"
import type { SlotReservations } from "./claiming/SlotReservations.ts"
import type { EventWriter } from "./EventWriter.ts"
import type { WorkerOptions } from "./options.ts"
import type { Invocation } from "./serverless/Invocation.ts"

/** A run that this process executes. `seq` rises with each transition. */
export interface RunInVisit {
  readonly key: number
  readonly seq: number
  readonly run: { readonly id: string }
}

export interface Host {
  readonly clock: Clock.Clock
  readonly journal: Journal
  readonly code: WorkflowCode
  readonly options: WorkerOptions
  readonly eventWriter: EventWriter
  /** `undefined` if the workflow has no limit of concurrency. */
  readonly leftFunctions: LeftFunctions | undefined
  /** Whether the process is about to end, so that no visit may start. */
  readonly isStopping: boolean
  /** The call of `work` for which the worker lives; `undefined` in a process that stays. */
  readonly invocation: Invocation | undefined
  /** Observers of a run. */
  watchOf(id: string): TelemetryConfig | undefined
  /** Milliseconds since the epoch. */
  now(): number
  /** Runs an Effect in a fiber of its own, with the services of the Layer. */
  fork(effect: Effect.Effect<unknown>): void
  /** Executes an operation on the journal, and repeats it while the journal is not available. */
  waitFor<A>(effect: Effect.Effect<A, JournalUnavailable>): Effect.Effect<A>
  /** Writes a change as soon as the journal is available. */
  commit(change: Change): Effect.Effect<Committed>
  /** Does the same, and continues with the result. If the change has to wait, `watching` receives that. */
  commitThen<A>(
    change: Change,
    watching: Pick<Hooks, "stalled"> | undefined,
    then: (committed: Committed) => Effect.Effect<A>
  ): Effect.Effect<A>
  /** Writes a change in whichever visit the run has by then. */
  commitInVisit(run: RunInVisit, change: Omit<Change, "run" | "seq">): Effect.Effect<Committed>
  /** Starts a search for due runs of this workflow at `at`, or earlier. Default: now. */
  wake(at?: number): void
  /** Waits for the end of the transactions that have sent a run a message so far. */
  whenSent(run: number): Effect.Effect<void>
  /** Reads all messages that a run has not taken. */
  inboxOf(run: number): Effect.Effect<ReadonlyArray<Message>>
  /** Writes that a run does not take a signal. */
  refuse(run: RunInVisit, message: number): void
  readonly intake: {
    /** Keys of the runs that are loaded with all their signals next time. The signal for which they wait is not among the first ones. */
    readonly whole: Set<number>
    readonly unreadable: {
      setAside(run: RunInVisit, message: Message, signal: GraphSignal, error: unknown): void
      readonly checkAll: Effect.Effect<void, JournalUnavailable>
    }
  }
  readonly active: {
    /** Called whenever a run may have come to rest. */
    changed(): void
  }
  /** Whether an executing run may be a poison run, and has made no progress in this process yet. */
  isSuspect(run: number): boolean
  readonly slots: SlotReservations
  /** Notes whether a run only waits for durable children or for a shared rate, and needs no slot. */
  setQueued(run: number, isQueued: boolean): void
  /** Lets another run execute while one only waits. */
  whileIdle<A, E>(run: number, waiting: Effect.Effect<A, E>): Effect.Effect<A, E>
}
