/** Due runs of a job, and the one in progress. Queued ticks are in the state of the job, and triggered runs only in this process. */
import { Array, DateTime, Deferred, Exit, Latch, Result } from "effect"
import { type CurrentRun, type Due, endRun, makeDue, type Running } from "./DueRun.ts"
import { queueOf } from "./Job.ts"
import type { JobSetup } from "./JobSetup.ts"
import { isKnown, type JobState } from "./JobState.ts"
import type { DropReason, WaitingTriggers } from "./PendingTriggers.ts"
import type { SharedState } from "./SharedState.ts"
import type { JobChange } from "./SkippedTicks.ts"
import { dropTicks, overtaking } from "./tickQueue.ts"

const timeOf = ({ scheduled }: Due): number => DateTime.toEpochMillis(scheduled)

export class RunQueue {
  private readonly job: JobSetup
  private readonly shared: SharedState
  readonly triggers: WaitingTriggers
  /** Runs that other processes have begun, and then triggered runs. */
  private waiting: ReadonlyArray<Due> = []
  /** Run that the `Executor` has taken from the queue. */
  running: Running | undefined
  /**
   * Latch for the fiber that starts runs; open after a change. Opening the latch may resume that fiber immediately, so it must be the last
   * part of a change.
   */
  readonly changed: Latch.Latch = Latch.makeUnsafe()

  constructor(job: JobSetup, shared: SharedState, triggers: WaitingTriggers) {
    this.job = job
    this.shared = shared
    this.triggers = triggers
  }

  /** Run that may begin next. Ticks wait for the end of the backoff, but triggered runs do not. */
  get next(): Due | undefined {
    const { job, shared } = this
    const [due] = this.waiting
    const tick = shared.isTicking() && shared.state.backoffUntil <= job.now() ? shared.state.queued?.[0] : undefined
    if (tick === undefined || (due !== undefined && (due.isGoingOn || timeOf(due) < tick))) return due
    return makeDue(job, tick, job.options.input, false)
  }

  /** Run in progress, in this process or in another one. */
  get current(): CurrentRun | undefined {
    return this.running ?? this.waiting.find(({ isGoingOn }) => isGoingOn)
  }

  /** Whether a tick waits that this process may begin. */
  get hasTicks(): boolean {
    return this.shared.isTicking() && this.shared.state.queued !== undefined
  }

  /** Number of triggered runs that the state of the job does not have yet. */
  get triggered(): number {
    return [...this.waiting, ...(this.running ? [this.running] : [])].filter(
      ({ id, isGoingOn, triggered }) => triggered && !isGoingOn && !this.hasBegun(id)
    ).length
  }

  /** Number of queued runs that no process has begun. */
  get length(): number {
    return this.triggered + (this.shared.state.queued?.length ?? 0)
  }

  /** Removes the run that may begin next, and returns it. A tick stays in the state of the job until its run begins. */
  take(): Due | undefined {
    const due = this.next
    this.waiting = this.waiting.filter((other) => other !== due)
    return due
  }

  /** Drops all triggered runs, and returns them. Forgets a run of another process. */
  clear(): ReadonlyArray<Due> {
    const dropped = this.remove(() => true)
    this.waiting = []
    return dropped
  }

  /** Adapts the queue to a state of the job. If another process has started a run, this process waits for its end, too. */
  adopt({ run, tripped }: JobState): void {
    if (tripped) this.drop("tripped")
    if (run === undefined || run.id === this.running?.id || this.waiting.some(({ id }) => id === run.id)) return
    const due = makeDue(this.job, run.scheduled, this.job.options.input, run.triggered)
    this.waiting = [{ ...due, id: run.id, isGoingOn: true }, ...this.waiting]
    this.changed.openUnsafe()
  }

  /** Skips the ticks whose place a triggered run is about to take. Missed ticks keep theirs. */
  readonly beforeTrigger: JobChange = (state, skips) => {
    const { overlap = "skip" } = this.job.options
    const isHeldBack = state.run === undefined && state.backoffUntil > this.job.now()
    const takesPlace = overlap === "cancel" || (overlap === "skip" && isHeldBack)
    return takesPlace && state.behind !== true && !this.shared.isStopped
      ? dropTicks(this.job, state, skips, "replaced", this.job.now())
      : state
  }

  /** Queues a triggered run, if the overlap policy has room for it. */
  offer(due: Due): boolean {
    if (!this.makeRoom(due)) return false
    this.waiting = [...this.waiting, due].toSorted(
      (one, other) => Number(other.isGoingOn) - Number(one.isGoingOn) || timeOf(one) - timeOf(other)
    )
    return true
  }

  /** Queues a triggered run again that could not begin, because another process has changed the state of the job. */
  putBack(due: Due): void {
    const hasRoom = this.offer(due)
    Deferred.doneUnsafe(due.accepted, Exit.succeed(hasRoom))
    if (!hasRoom) lose(due)
  }

  /** Ends the runs that were due before a queued tick, if the overlap policy says so. */
  giveWay(): void {
    const tick = overtaking(this.job, this.shared.state)
    if (tick === undefined || this.shared.isStopped) return
    this.drop("replaced", (due) => timeOf(due) < tick)
    const { current } = this
    if (current !== undefined && timeOf(current) < tick) endRun(this.job, current)
  }

  /** Drops triggered runs, and logs them. */
  drop(reason: DropReason, which: (due: Due) => boolean = () => true): void {
    this.triggers.reportSoon(this.remove(which), reason)
  }

  private remove(which: (due: Due) => boolean): ReadonlyArray<Due> {
    const [kept, dropped] = Array.partition(this.waiting, (due) =>
      which(due) && !due.isGoingOn ? Result.fail(due) : Result.succeed(due)
    )
    this.waiting = kept
    for (const due of dropped) lose(due)
    return dropped
  }

  private makeRoom(due: Due): boolean {
    const { overlap = "skip" } = this.job.options
    if (overlap === "cancel") {
      this.drop("replaced")
      if (this.current !== undefined) endRun(this.job, this.current)
      return true
    }
    const { backoffUntil, run } = this.shared.state
    // A tick that waits for the end of the backoff does not prevent a triggered run.
    if (overlap === "skip")
      return run === undefined && (backoffUntil > this.job.now() ? this.triggered : this.length) === 0
    // A run that was accepted keeps its place. A run that begins at once takes none.
    return Deferred.isDoneUnsafe(due.accepted) || this.length < queueOf(overlap) + Number(run === undefined)
  }

  /** Whether the state of the job has, or has had, a run. A job in memory does not remember its ended runs. */
  private hasBegun(id: string): boolean {
    return isKnown(this.shared.state, id) || (this.job.durable === undefined && id === this.running?.id)
  }
}

/** Reports to the callers of a triggered run that it will never begin. */
const lose = ({ accepted, exit }: Due): void => {
  Deferred.doneUnsafe(accepted, Exit.succeed(true))
  Deferred.doneUnsafe(exit, Exit.succeed(Exit.interrupt()))
}
