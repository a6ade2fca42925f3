/** Due runs of a job, and the one in progress. The overlap policy decides which runs get a place in the queue. */
import { Array, DateTime, Deferred, Exit, Latch, Result } from "effect"
import { type CurrentRun, type Due, endRun, makeDue, type Running } from "./Due.ts"
import { queueOf } from "./Job.ts"
import type { JobSetup } from "./JobSetup.ts"
import type { JobState } from "./JobState.ts"
import type { SharedState } from "./SharedState.ts"

export class RunQueue {
  private readonly job: JobSetup
  private readonly shared: SharedState
  private waiting: ReadonlyArray<Due> = []
  private missedTicks = 0
  /** Run that the `Executor` has taken from the queue. */
  running: Running | undefined
  /**
   * Latch for the fiber that starts runs; open after a change. Opening the latch may resume that fiber immediately, so it must be the last
   * part of a change.
   */
  readonly changed: Latch.Latch = Latch.makeUnsafe()

  constructor(job: JobSetup, shared: SharedState) {
    this.job = job
    this.shared = shared
  }

  /** Run that may begin next. */
  get next(): Due | undefined {
    return this.ready(this.waiting)
  }

  /** Run in progress, in this process or in another one. */
  get current(): CurrentRun | undefined {
    return this.running ?? this.waiting.find(({ isGoingOn }) => isGoingOn)
  }

  get isEmpty(): boolean {
    return this.waiting.length === 0
  }

  /** Number of queued runs that no process has begun. */
  get length(): number {
    return this.waiting.filter(({ isGoingOn }) => !isGoingOn).length
  }

  /** Number of ticks that have started no run. */
  get missed(): number {
    return this.missedTicks
  }

  /** Counts a tick as missed. */
  miss(): void {
    this.missedTicks++
  }

  /** Removes the run that may begin next, and returns it. */
  take(): Due | undefined {
    const due = this.next
    this.waiting = this.waiting.filter((other) => other !== due)
    return due
  }

  /** Drops all queued runs, and forgets a run of another process. */
  clear(): void {
    this.drop(() => true)
    this.waiting = []
  }

  /** Adapts the queue to a state of the job. If another process has started a run, this process waits for its end, too. */
  adopt({ paused, run, tripped }: JobState): void {
    if (tripped || paused) this.drop((due) => tripped || !due.triggered)
    if (run === undefined || run.id === this.running?.id) return
    const { id, scheduled, triggered } = run
    // The same run may be queued in this process.
    const own = this.waiting.find((due) => due.id === id)
    if (own?.isGoingOn === true) return
    const due = own ?? makeDue(this.job, scheduled, this.job.options.input, triggered)
    this.waiting = [{ ...due, id, isGoingOn: true }, ...this.waiting.filter((other) => other !== own)]
    this.changed.openUnsafe()
  }

  /** Queues a run, if the overlap policy has room for it. */
  offer(due: Due): boolean {
    if (!this.makeRoom(due)) return false
    this.waiting = [...this.waiting, due]
    return true
  }

  /** Queues a run again that could not begin, because another process has changed the state of the job. */
  putBack(due: Due): void {
    const hasRoom = (due.triggered || this.shared.isTicking()) && this.offer(due)
    Deferred.doneUnsafe(due.accepted, Exit.succeed(hasRoom))
    if (!hasRoom) this.lose(due)
    this.waiting = this.waiting.toSorted(
      (one, other) =>
        Number(other.isGoingOn) - Number(one.isGoingOn) ||
        DateTime.toEpochMillis(one.scheduled) - DateTime.toEpochMillis(other.scheduled)
    )
  }

  /** Drops queued runs. */
  drop(which: (due: Due) => boolean): void {
    const [kept, dropped] = Array.partition(this.waiting, (due) =>
      which(due) && !due.isGoingOn ? Result.fail(due) : Result.succeed(due)
    )
    this.waiting = kept
    for (const due of dropped) this.lose(due)
  }

  private makeRoom(due: Due): boolean {
    const { overlap = "skip" } = this.job.options
    if (overlap === "cancel") {
      this.drop(() => true)
      if (this.current !== undefined) endRun(this.job, this.current)
      return true
    }
    if (overlap !== "skip") {
      const waiting = [...this.waiting, due]
      // A run that begins at once takes no place in the queue.
      const places = queueOf(overlap) + (!this.isBusy() && this.ready(waiting) !== undefined ? 1 : 0)
      // A run that was accepted keeps its place.
      return Deferred.isDoneUnsafe(due.accepted) || waiting.filter(({ isGoingOn }) => !isGoingOn).length <= places
    }
    if (this.isBusy()) return false
    // A tick that waits for the end of the backoff does not prevent a triggered run.
    if (due.triggered) this.drop(({ triggered }) => !triggered)
    return this.waiting.every(({ isGoingOn }) => isGoingOn)
  }

  /** Reports to the callers of a run that it will never begin. Counts a dropped tick as missed. */
  private lose({ accepted, exit, triggered }: Due): void {
    if (!triggered) this.miss()
    Deferred.doneUnsafe(accepted, Exit.succeed(true))
    Deferred.doneUnsafe(exit, Exit.succeed(Exit.interrupt()))
  }

  /** Returns the run that may begin next. Ticks wait for the end of the backoff, but triggered runs do not. */
  private ready(waiting: ReadonlyArray<Due>): Due | undefined {
    const isHeldBack = this.shared.state.backoffUntil > this.job.now()
    return isHeldBack ? waiting.find((due) => due.triggered || due.isGoingOn) : waiting[0]
  }

  /**
   * Returns whether a run is in progress. A run does not count if another process has already seen its end. This also holds while this
   * process still waits for it.
   */
  private isBusy(): boolean {
    const { ended, run } = this.shared.state
    return run !== undefined || (this.running !== undefined && !ended.includes(this.running.id))
  }
}
