/**
 * Rule 2: record before acting. The log has a charge before the run does further work, and the key of its refund before the refund starts.
 * So after a crash another process refunds the charge, under the same key.
 *
 * A durable run has a log, and so has a callee in memory within one. Any other run has its steps only in its `Rollback`.
 */
import type { Cause, Duration, Effect, Option } from "effect"
import type { AnyEffect, RetryOptions } from "../../graph/Spec.ts"
import type { Named } from "../keys/idempotencyKeys.ts"
import type { BegunStep, CompletedStep, Run } from "../model.ts"

export type Retrying = (attempts: AnyEffect, options: RetryOptions) => AnyEffect

/** Reason why a step needs no undo: its work has finished or may stay, or the run has passed a final place. */
export type Dropped = "over" | "final"

/** Record of the steps of a run that another process may have to undo. A method that writes returns `undefined` if there is nothing to write. */
export interface UndoLog {
  /** Present in a callee. Its log gets each step at once, whereas a durable run writes its steps with its transition. */
  readonly steps:
    | {
        /** Adds a step of the visit `seq`. Returns `false` if the same work has become final before a restart. */
        add(step: CompletedStep, run: Run, seq: number): boolean
        drop(step: CompletedStep, why: Dropped): void
        /** Writes the changes so far. */
        write(): Effect.Effect<void> | undefined
        /** Whether the callee undoes nothing: its caller is terminated, or the next process continues with the steps. */
        areLeft(): boolean
        /** Whether an earlier process has left steps of the callee. */
        readonly hasEarlier: boolean
      }
    | undefined
  /** Whether the run is left to another process in mid-undo. This process then starts no further compensation. */
  readonly isLeft: boolean
  /** Returns the log for a callee in memory of the state, or of one of its branches. */
  ofCallee(workflow: string, branch: Named | undefined): UndoLog
  /** Writes or undoes what is left to do before the work of a visit starts. */
  beforeWork(): Effect.Effect<void> | undefined
  /** Writes that another run is about to be called, or that work is about to start that is undone unless it finishes. */
  register(step: BegunStep): Effect.Effect<void> | undefined
  /** Notes that registered work has ended, finished or unfinished. Work that starts after that is a different piece of work. */
  ended(step: BegunStep, hasFinished: boolean): void
  /** Makes steps of the stored branches that have not started again since a restart, so that they are undone with discarded work. */
  registerStoredBranches(branch: Named | undefined): void
  /**
   * Writes the completed steps if an earlier process has left some. Those are undone with the first discarded work, so a step that was
   * completed again has to replace its earlier record before that. Both have one key.
   */
  writeRepeated(): Effect.Effect<void> | undefined
  /** Returns the idempotency key of the compensation of a step. */
  keyOfUndo(step: CompletedStep): string
  /** Returns the retry of the compensation with an idempotency key. */
  retrying(key: string, branch: Named | undefined): Retrying
  /** Executes the compensation with an idempotency key, unless it has given up before a restart. */
  undo(key: string, compensation: () => AnyEffect): AnyEffect
  /** Writes that a step has been undone. */
  undone(step: CompletedStep, key: string): Effect.Effect<void> | undefined
  /** Notes that a compensation has failed. Returns `false` if it was only cut off, and the next owner of the run repeats it. */
  failed(key: string, cause: Cause.Cause<unknown>): boolean
  /** Executes a rollback within its time limit. The result is empty if the limit has passed. */
  limit(duration: Duration.Duration, rollback: Effect.Effect<void>): Effect.Effect<Option.Option<void>>
}
