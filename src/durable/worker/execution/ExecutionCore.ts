/** What the helpers of an `Execution` see of it. They cannot import that class, because it imports them. */
import type { Effect } from "effect"
import type { Named } from "../../../core/engine/idempotency/idempotencyKeys.ts"
import type { RunJournal } from "../../../core/engine/model.ts"
import type { Run } from "../../../core/engine/run/Run.ts"
import type { EarlierVisits } from "../../encoding/earlierVisits.ts"
import type { RunEncoder } from "../../encoding/RunEncoder.ts"
import type { StoreBuffer } from "../../encoding/runStore.ts"
import type { ValidatedValues } from "../../encoding/ValidatedValues.ts"
import type { Change, LoadedRun, StatusRecord, Step } from "../../journal/Journal.ts"
import type { Host } from "../WorkerHost.ts"
import type { CurrentVisit } from "./CurrentVisit.ts"
import type { PendingChange } from "./PendingChange.ts"
import type { Stop } from "./StopController.ts"

export interface ExecutionCore extends RunJournal {
  readonly host: Host
  readonly key: number
  readonly loaded: LoadedRun
  readonly run: Run
  readonly visit: CurrentVisit
  /** Visits that the run may repeat, because a retry has taken it, or its parent, back to an earlier state. */
  readonly earlier: EarlierVisits | undefined
  readonly cells: StoreBuffer
  readonly accepted: ValidatedValues
  readonly encoder: RunEncoder
  /** Each write replaces this object, so a helper must not keep it. */
  readonly pending: PendingChange
  readonly stop: Stop
  readonly isLeft: boolean
  readonly continuing: StatusRecord
  readonly writeMetadata: Effect.Effect<void>
  write(change: Happened, branch?: Named): Effect.Effect<void>
}

/** A class that does one job for an execution. `Others` has the other helpers that it uses, such as `{ inbox: Inbox }`. */
export abstract class ExecutionHelper<Others = object> {
  protected readonly host: Host
  protected readonly execution: Readonly<Others> & ExecutionCore

  constructor(execution: Others & ExecutionCore) {
    this.host = execution.host
    this.execution = execution
  }
}

/** The part of a change that callers of `write` provide. The execution adds the rest. */
export type Happened = Pick<Change, "next" | "standing" | "taken" | "parts" | "settled" | "cells" | "isFinal"> & {
  readonly forgotten?: Forgotten | undefined
  /** Whether the run fails if its store cannot be written, as it does at a transition. */
  readonly needsStore?: boolean
}

/** Steps that the journal has to forget, because the run enters a final state or exit. */
export interface Forgotten {
  /** Number of the visit to that state or exit. */
  readonly seq: number
  readonly steps: ReadonlyArray<Step>
  /** Whether the run enters it only now, so that an earlier cancellation prevents that. */
  readonly isEntering: boolean
}
