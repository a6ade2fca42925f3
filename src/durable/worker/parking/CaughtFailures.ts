/**
 * Writes a failure to the journal before a `.catch` handles it, if the failed work was undone.
 *
 * Suppose that a charge fails and is refunded, and the process dies while the catch is sending a voucher. Without the
 * failure, the next process would charge and refund again. Every undo changes the idempotency key, so the customer would
 * get a second voucher.
 */

import { Effect, Function, Record } from "effect"
import type { Named } from "../../../core/engine/idempotency/idempotencyKeys.ts"
import { parseFailures } from "../../journal/checkpointData.ts"
import { offTheClock } from "../../journal/TimedWork.ts"
import { Checkpoint } from "../owned/Checkpoint.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"
import type { RunWriter } from "../writing/RunWriter.ts"
import type { UndoProgress } from "../writing/UndoProgress.ts"
import { isStoredFaithfully } from "./faithfulFailures.ts"
import type { IdleCheckpoint } from "./IdleCheckpoint.ts"

interface Progress {
  readonly notes: IdleCheckpoint
  encodeFailures(isWanted: (name: string) => boolean): ReadonlyMap<string, string>
  /** Returns the store changes of the failed attempts of the state and of `branches`, and marks them as written. */
  takeChanges(branches: ReadonlyArray<Named>): Readonly<Record<string, string | null>>
}

interface WaitingFailure {
  readonly name: string
  /** The branch whose catch is waiting for the write, if any. */
  readonly branch: Named | undefined
}

export class CaughtFailures {
  private readonly owned: OwnedRun
  private readonly writer: RunWriter
  private readonly undoProgress: UndoProgress
  private readonly progress: Progress
  /** The names of the failures that were loaded with the run or written here, and that the journal may still have. */
  private readonly stored: Set<string>
  /** The failures that the next write adds or removes. `undefined` if no write is due. */
  private waiting: Array<WaitingFailure> | undefined

  constructor(owned: OwnedRun, writer: RunWriter, undoProgress: UndoProgress, progress: Progress) {
    this.owned = owned
    this.writer = writer
    this.undoProgress = undoProgress
    this.progress = progress
    this.stored = new Set(progress.notes.failures.all.keys())
  }

  /** Stores the failure that is recorded under `name`. */
  store(name: string, branch: Named | undefined): Effect.Effect<void> | undefined {
    const isReplayed = this.stored.has(name) && Object.hasOwn(parseFailures(this.owned.visit.loaded), name)
    if (isReplayed || !this.mayStore(name)) return undefined
    this.stored.add(name)
    return this.write({ name, branch })
  }

  /** Removes a failure before its work starts again. A crash would otherwise skip that work, which may take effect. */
  remove(name: string): Effect.Effect<void> | undefined {
    this.progress.notes.forget(name)
    return this.stored.delete(name) ? this.write({ name, branch: undefined }) : undefined
  }

  /** The catch of a `Workflow.define` may rely on getting its error's class after a crash. */
  private mayStore(name: string): boolean {
    const { codecs, graph } = this.owned.host.code
    const cause = this.progress.notes.failures.all.get(name)
    if (cause === undefined) return false
    return (
      graph.durable !== undefined || isStoredFaithfully(codecs.cause, cause, codecs.cause.encodeWhole(cause), false)
    )
  }

  /** Items that fail together share a write, because each write has the whole checkpoint. */
  private write(failure: WaitingFailure): Effect.Effect<void> {
    this.waiting ??= []
    this.waiting.push(failure)
    return Effect.uninterruptible(
      offTheClock(this.writer.storeWrites.oneAtATime(Effect.suspend(() => this.writeWaiting())))
    )
  }

  private writeWaiting(): Effect.Effect<void> {
    const { owned, undoProgress, waiting } = this
    this.waiting = undefined
    if (waiting === undefined || owned.isReleased) return Effect.void
    const earlier = parseFailures(owned.visit.loaded)
    const failures = this.progress.encodeFailures((name) => this.stored.has(name) || Object.hasOwn(earlier, name))
    // A restart repeats the branches whose failures do not fit, so nothing is written for them.
    const fitting = waiting.filter(({ branch, name }) => branch === undefined || failures.has(name))
    if (fitting.length === 0) return Effect.void
    const branches = fitting.flatMap(({ branch }) => branch ?? [])
    this.updateCheckpoint(failures)
    // The failure of a branch's child has changed the catch's key too, and a restart will not ask that child again.
    for (const branch of branches) undoProgress.markRetried(branch)
    const failedChildren = branches.length > 0 ? undoProgress.takeFailed("retried") : {}
    const cells = { ...this.progress.takeChanges(branches), ...owned.cells.takeMetadata() }
    return this.writer.writeThen({ ...failedChildren, standing: owned.continuingStatus, cells }, Function.constVoid)
  }

  /**
   * Adds the failures to the stored checkpoint, and drops the progress of policies that have ended. Other progress is
   * not added, because branches that are still working would make it stale.
   */
  private updateCheckpoint(failures: ReadonlyMap<string, string>): void {
    const { run, visit } = this.owned
    const { loaded, notes } = visit
    // The failures are named after the current policies, so the other fields must use their positions too.
    const { layers, limits, over, tries } = new Checkpoint(loaded, run.node).data
    const { positions } = this.progress.notes
    visit.loaded = {
      ...loaded,
      begun: Math.max(loaded.begun, run.attempt),
      layers,
      over,
      limits: Record.filter(limits, (_, layer) => notes.limits.has(Number(layer))),
      tries: Record.filter(tries, (_, layer) => notes.tries.has(Number(layer))),
      positions: loaded.positions && Record.filter(loaded.positions, (_, name) => positions.all.has(name)),
      failures: failures.size === 0 ? undefined : JSON.stringify(Object.fromEntries(failures))
    }
  }
}
