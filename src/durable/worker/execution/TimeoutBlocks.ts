/**
 * Blocks a run at its timeout, if a rollback must be wrong. A run in final work would be left half done, and a run that
 * waits longer than its whole timeout would give back what it only meant to hold. Any other child is blocked too,
 * because only its parent knows whether it is still wanted (see `timedOutChildren.ts`).
 *
 * The decision is made from what the journal holds, when the run is loaded. A run that is executing at its deadline is
 * first unloaded, as on a shutdown, because an ordinary interruption would undo its unfinished work.
 */
import { DateTime, Duration, Effect } from "effect"
import { logWarning } from "../../../core/engine/logging/logWarning.ts"
import { sleepUntil } from "../../../core/engine/time/time.ts"
import { plannedStart } from "../../journal/runStatus.ts"
import { timeoutMillisOf } from "../../records/metadata.ts"
import { blockedStatus, describeKeptSlot } from "../claiming/blockedStatus.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"
import type { DurableWaits } from "../parking/DurableWaits.ts"
import { mayHaveLongTimer, readLongTimer } from "../parking/longTimers.ts"
import type { FinalStates } from "../steps/FinalStates.ts"
import { parentKeyOf } from "../stopping/stopRule.ts"
import type { RunWriter } from "../writing/RunWriter.ts"

export class TimeoutBlocks {
  private readonly owned: OwnedRun
  private readonly writer: RunWriter
  private readonly finality: FinalStates
  private readonly waits: DurableWaits
  private hasChosenRollback = false

  constructor(owned: OwnedRun, writer: RunWriter, finality: FinalStates, waits: DurableWaits) {
    this.owned = owned
    this.writer = writer
    this.finality = finality
    this.waits = waits
  }

  /** Whether `blockOr` might block the run. A run that has timed out must then be loaded again. */
  get mayBlock(): boolean {
    const { owned } = this
    const { seq, status, stop, visit } = owned
    if (this.hasChosenRollback || status === "undoing" || stop.isCancelledOrTerminated) return false
    if (parentKeyOf(owned.loaded) !== undefined) return true
    return visit.isInFinalWork || (visit.hasFinalWork && seq > 0) || mayHaveLongTimer(owned)
  }

  /** Returns why the run must not roll back, as the end of a sentence, or `undefined` if it may. */
  private get readObstacle(): Effect.Effect<string | undefined> {
    const { run, visit } = this.owned
    return Effect.gen({ self: this }, function* () {
      yield* this.finality.recognizeEntry
      if (visit.isInFinalWork) return `in the final state '${run.state}', whose work has not finished: retry it`
      const dueAt = yield* readLongTimer(this.owned)
      return dueAt === undefined
        ? undefined
        : `while state '${run.state}' waits until ${DateTime.formatIso(DateTime.makeUnsafe(dueAt))}, which takes longer than that: raise the definition's \`timeout\`, and retry it`
    })
  }

  get beforeTimeout(): Effect.Effect<void> {
    if (!this.mayBlock) return Effect.void
    const { owned } = this
    // A timer may fire before the clock shows its time. The next owner would then start the work again.
    const unloading = Effect.map(sleepUntil(DateTime.makeUnsafe(Math.ceil(owned.loaded.deadline!))), () => {
      if (!owned.isReleased && !owned.stop.isCancelledOrTerminated) this.waits.suspend()
    })
    owned.host.fork(Effect.andThen(Effect.yieldNow, unloading))
    return Effect.never
  }

  /** Blocks a run that was loaded after its deadline, or else continues with `rollBack`. */
  blockOr<A, E, R>(rollBack: () => Effect.Effect<A, E, R>): Effect.Effect<A | void, E, R> {
    return Effect.gen({ self: this }, function* () {
      const obstacle = yield* this.readObstacle
      if (obstacle !== undefined) return yield* this.block(obstacle, undefined)
      if (yield* this.isAwaitedByParent)
        return yield* this.block(`in state '${this.owned.run.state}': retry its parent`, true)
      this.hasChosenRollback = true
      return yield* rollBack()
    })
  }

  private get isAwaitedByParent(): Effect.Effect<boolean> {
    const { host, loaded } = this.owned
    if (parentKeyOf(loaded) === undefined) return Effect.succeed(false)
    const isOrphan = host.ancestors.isOrphan(loaded, host)
    return typeof isOrphan === "boolean" ? Effect.succeed(!isOrphan) : Effect.map(host.waitFor(isOrphan), (is) => !is)
  }

  /** A run that is blocked already keeps its reason, which the operator has to deal with first. */
  private block(obstacle: string, failsCall: true | undefined): Effect.Effect<void> {
    const { owned } = this
    const { host, loaded, run, visit } = owned
    const { graph } = host.code
    const wasBlocked = loaded.status === "blocked"
    const timeout = Duration.format(Duration.millis(Math.round(timeoutMillisOf(loaded)!)))
    const reason = wasBlocked ? loaded.reason! : `it has timed out after ${timeout} ${obstacle}`
    // As after a failure, final work gets fresh attempts and time limits. The old limits would expire during the block.
    const startsAfresh = visit.isInFinalWork && !wasBlocked
    // Only a crash shows that the work began after its planned start, and this write forgets the crash. If the
    // checkpoint stayed, the run would look unstarted.
    const dropsPlannedStart = visit.isInFinalWork && plannedStart(loaded) !== undefined
    const notes = dropsPlannedStart ? undefined : startsAfresh ? visit.checkpointForFailure(false) : loaded.notes
    const resumeStatus = { ...owned.buildStatus("running", { notes }), ...(wasBlocked && { since: loaded.since }) }
    const standing = blockedStatus(graph, loaded, resumeStatus, { kind: "timeout", reason, failsCall })
    // A blocked run would ignore a cancellation that has already arrived. With `isFinal`, the journal rejects the write.
    return Effect.flatMap(this.writer.write({ standing, isFinal: true, startsAfresh }), () => {
      // If the parent cannot go on without this child, the parent reports its own block.
      if (wasBlocked || failsCall) return Effect.void
      run.hooks?.blocked(reason)
      const message = `Run '${run.id}' of workflow '${run.workflow}' is blocked: ${reason}${describeKeptSlot(graph, loaded)}`
      return logWarning("run-blocked", run, message)
    })
  }
}
