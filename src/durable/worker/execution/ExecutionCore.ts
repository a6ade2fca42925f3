/**
 * The view of an `Execution` that its helper classes get. They cannot import the class itself, because it imports them.
 */
import type { Effect } from "effect"
import type { RunStatus } from "../../../core/base/status.ts"
import type { Named } from "../../../core/engine/idempotency/idempotencyKeys.ts"
import type { RunJournal } from "../../../core/engine/model.ts"
import type { Run } from "../../../core/engine/run/Run.ts"
import type { EarlierVisits } from "../../encoding/earlierVisits.ts"
import type { RunEncoder } from "../../encoding/RunEncoder.ts"
import type { StoreBuffer } from "../../encoding/runStore.ts"
import type { ValidatedValues } from "../../encoding/ValidatedValues.ts"
import type { Change, LoadedRun, StatusRecord, Step } from "../../journal/Journal.ts"
import type { RunGate } from "../stopping/RunGate.ts"
import type { WorkerHost } from "../WorkerHost.ts"
import type { CurrentVisit } from "./CurrentVisit.ts"
import type { PendingChange } from "./PendingChange.ts"
import type { StopController } from "./StopController.ts"

export interface ExecutionCore extends RunJournal {
  readonly host: WorkerHost
  readonly key: number
  readonly loaded: LoadedRun
  readonly run: Run
  readonly visit: CurrentVisit
  /**
   * The states that the run or its parent executed before a `Durable.retry`. The run may now be repeating those states.
   */
  readonly earlier: EarlierVisits | undefined
  readonly cells: StoreBuffer
  readonly accepted: ValidatedValues
  readonly encoder: RunEncoder
  /** Every journal write replaces this object, so helpers must not hold on to it. */
  readonly pending: PendingChange
  readonly stop: StopController
  readonly gate: RunGate
  readonly status: RunStatus
  readonly isReleased: boolean
  readonly continuingStatus: StatusRecord
  readonly writeMetadata: Effect.Effect<void>
  write(change: PartialChange, branch?: Named): Effect.Effect<void>
}

/**
 * Base class for an `Execution`'s helpers. `Others` lists the other helpers that a subclass needs, such as
 * `{ inbox: Inbox }`.
 */
export abstract class ExecutionHelper<Others = object> {
  protected readonly host: WorkerHost
  protected readonly execution: Readonly<Others> & ExecutionCore

  constructor(execution: Others & ExecutionCore) {
    this.host = execution.host
    this.execution = execution
  }
}

/** The fields of a journal change that callers of `write` provide. The `Execution` fills in the rest. */
export type PartialChange = Pick<Change, "next" | "standing" | "taken" | "parts" | "settled" | "cells" | "isFinal"> & {
  readonly finalized?: FinalizedSteps | undefined
  /**
   * If true, a store value that cannot be serialized fails the run, as it would at a transition, instead of being
   * dropped.
   */
  readonly needsStore?: boolean
}

/**
 * Completed steps that can no longer be undone because the run enters a final state or exit. The journal deletes their
 * undo records.
 */
export interface FinalizedSteps {
  /** The sequence number of the run's entry into the final state or exit. */
  readonly seq: number
  readonly steps: ReadonlyArray<Step>
  /**
   * True if this write is the one that enters the final state. The journal must then reject the write if the run has
   * already been cancelled.
   */
  readonly isEntering: boolean
}
