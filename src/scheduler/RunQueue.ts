/**
 * Decides which of a job's due runs starts next, and applies the `overlap` policy to manual triggers. Scheduled runs
 * are queued in the shared job state, and manually triggered runs here. `PendingTriggers` shares those too.
 */
import { Array, DateTime, Deferred, Exit, Latch, Result } from "effect"
import { type CurrentRun, cancelRun, type DueRun, makeDueRun, type Running } from "./DueRun.ts"
import { queueOf } from "./Job.ts"
import type { JobSetup } from "./JobSetup.ts"
import { hasStarted, type JobState } from "./JobState.ts"
import type { DropReason, PendingTriggers } from "./PendingTriggers.ts"
import type { SharedState } from "./SharedState.ts"
import type { JobChange } from "./SkippedTicks.ts"
import { dropTicks, findSupersedingTick } from "./tickQueue.ts"

const scheduledMillis = ({ scheduled }: DueRun): number => DateTime.toEpochMillis(scheduled)

export class RunQueue {
  private readonly job: JobSetup
  private readonly shared: SharedState
  readonly triggers: PendingTriggers
  /** Runs that other processes have started come first, followed by the manually triggered runs. */
  private waiting: ReadonlyArray<DueRun> = []
  /** The run that this process is currently executing or waiting for. */
  running: Running | undefined
  /**
   * Wakes the `Executor` when the queue changes. Opening the latch may resume the executor's fiber immediately, so only
   * open it once a change is complete.
   */
  readonly changed: Latch.Latch = Latch.makeUnsafe()

  constructor(job: JobSetup, shared: SharedState, triggers: PendingTriggers) {
    this.job = job
    this.shared = shared
    this.triggers = triggers
  }

  /**
   * The run that may start next. Scheduled runs must wait for the backoff after a failure, but manually triggered runs
   * need not.
   */
  get next(): DueRun | undefined {
    const { job, shared } = this
    const [due] = this.waiting
    const tick = shared.isTicking() && shared.state.backoffUntil <= job.now() ? shared.state.queued?.[0] : undefined
    if (tick === undefined || (due !== undefined && (due.isStartedElsewhere || scheduledMillis(due) < tick))) return due
    return makeDueRun(job, tick, job.options.input, false)
  }

  /** The job's run in progress, whether in this process or another. */
  get current(): CurrentRun | undefined {
    return this.running ?? this.waiting.find(({ isStartedElsewhere }) => isStartedElsewhere)
  }

  /** Whether a scheduled run is queued, and the job is not paused or stopped. */
  get hasTicks(): boolean {
    return this.shared.isTicking() && this.shared.state.queued !== undefined
  }

  /** How many manually triggered runs are queued in this process and have not started yet. */
  get pendingTriggerCount(): number {
    return this.all.filter(
      ({ id, isStartedElsewhere, triggered }) => triggered && !isStartedElsewhere && !this.hasBegun(id)
    ).length
  }

  /** Number of queued runs that no process has begun. */
  get length(): number {
    return this.pendingTriggerCount + (this.shared.state.queued?.length ?? 0)
  }

  /** Removes and returns the next run. A scheduled run stays queued in the shared job state until it has started. */
  take(): DueRun | undefined {
    const due = this.next
    this.waiting = this.waiting.filter((other) => other !== due)
    return due
  }

  /**
   * Empties the queue, and returns the manually triggered runs that were dropped. Runs that other processes have
   * started are not returned, because they continue there.
   */
  clear(): ReadonlyArray<DueRun> {
    const dropped = this.remove(() => true)
    this.waiting = []
    return dropped
  }

  /**
   * Updates the queue from a new job state. If another process has started a run, adds that run to the queue, so that
   * this process also waits for it to end.
   */
  syncWith(state: JobState): void {
    const { run, tripped } = state
    const adopted = this.shared.isStopped ? [] : this.triggers.adopt(state, this.all)
    this.enqueue(adopted)
    this.remove((due) => this.triggers.isWithdrawn(state, due))
    const queued = this.waiting.find(({ id }) => id === run?.id)
    const isNew = run !== undefined && run.id !== this.running?.id && !queued?.isStartedElsewhere
    if (isNew) {
      const due = queued ?? makeDueRun(this.job, run.scheduled, this.job.options.input, run.triggered)
      const others = this.waiting.filter((other) => other !== queued)
      this.waiting = [{ ...due, id: run.id, isStartedElsewhere: true }, ...others]
    }
    if (tripped) this.drop("tripped")
    if (isNew || adopted.length > 0) this.changed.openUnsafe()
  }

  private get all(): ReadonlyArray<DueRun> {
    return this.running === undefined ? this.waiting : [...this.waiting, this.running]
  }

  /**
   * Drops the queued scheduled runs if a manual trigger replaces them. That happens with `overlap: "cancel"`, and with
   * `"skip"` during a backoff, but never while the job is catching up on missed runs.
   */
  readonly beforeTrigger: JobChange = (state, skips) => {
    const { overlap = "skip" } = this.job.options
    const isHeldBack = state.run === undefined && state.backoffUntil > this.job.now()
    const takesPlace = overlap === "cancel" || (overlap === "skip" && isHeldBack)
    return takesPlace && state.behind !== true && !this.shared.isStopped
      ? dropTicks(this.job, state, skips, "replaced", this.job.now())
      : state
  }

  /** Queues a triggered run, if the overlap policy has room for it. */
  offer(due: DueRun): boolean {
    // A stored run was accepted by the process that triggered it.
    if (!this.triggers.wasStored(due) && !this.makeRoom(due)) return false
    this.enqueue([due])
    return true
  }

  private enqueue(runs: ReadonlyArray<DueRun>): void {
    if (runs.length === 0) return
    this.waiting = [...this.waiting, ...runs].toSorted(
      (a, b) => Number(b.isStartedElsewhere) - Number(a.isStartedElsewhere) || scheduledMillis(a) - scheduledMillis(b)
    )
  }

  /**
   * Requeues a manually triggered run that could not start, for example because another process started a run first.
   */
  putBack(due: DueRun): void {
    const hasRoom = !this.triggers.isWithdrawn(this.shared.state, due) && this.offer(due)
    Deferred.doneUnsafe(due.accepted, Exit.succeed(hasRoom))
    if (!hasRoom) abandon(due)
  }

  /**
   * With `overlap: "cancel"`, a queued scheduled run replaces all runs that were due earlier. This method cancels or
   * drops those earlier runs.
   */
  cancelSuperseded(): void {
    const tick = findSupersedingTick(this.job, this.shared.state)
    if (tick === undefined || this.shared.isStopped) return
    this.drop("replaced", (due) => scheduledMillis(due) < tick)
    const { current } = this
    if (current !== undefined && scheduledMillis(current) < tick) cancelRun(this.job, current)
  }

  drop(reason: DropReason, predicate: (due: DueRun) => boolean = () => true): void {
    this.triggers.reportDroppedInBackground(this.remove(predicate), reason)
  }

  /** Returns the triggered runs that it has removed. The caller must report them. */
  remove(predicate: (due: DueRun) => boolean): ReadonlyArray<DueRun> {
    const [remaining, dropped] = Array.partition(this.waiting, (due) =>
      predicate(due) && !due.isStartedElsewhere ? Result.fail(due) : Result.succeed(due)
    )
    this.waiting = remaining
    for (const due of dropped) abandon(due)
    return dropped
  }

  private makeRoom(due: DueRun): boolean {
    const { overlap = "skip" } = this.job.options
    if (overlap === "cancel") {
      this.drop("replaced")
      if (this.current !== undefined) cancelRun(this.job, this.current)
      return true
    }
    const { backoffUntil, run } = this.shared.state
    // A scheduled run that is only waiting for the backoff to end does not prevent a manual run.
    if (overlap === "skip")
      return run === undefined && (backoffUntil > this.job.now() ? this.pendingTriggerCount : this.length) === 0
    // The queue's length limit does not apply to a run that was accepted earlier, or to one that can start immediately.
    return Deferred.isDoneUnsafe(due.accepted) || this.length < queueOf(overlap) + Number(run === undefined)
  }

  /**
   * Whether the run has started. An in-memory job does not remember its ended runs, so we also check `this.running`.
   */
  private hasBegun(id: string): boolean {
    return hasStarted(this.shared.state, id) || (this.job.durable === undefined && id === this.running?.id)
  }
}

/** Tells whoever triggered a run that it will never start, by ending it as interrupted. */
const abandon = ({ accepted, exit }: DueRun): void => {
  Deferred.doneUnsafe(accepted, Exit.succeed(true))
  Deferred.doneUnsafe(exit, Exit.succeed(Exit.interrupt()))
}
