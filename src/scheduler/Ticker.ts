/** Waits for the ticks of a job, and offers a run to the queue for each one. */
import { Effect } from "effect"
import { sleepTowards } from "../core/engine/time.ts"
import { makeDue } from "./Due.ts"
import type { JobSetup } from "./JobSetup.ts"
import type { RunQueue } from "./RunQueue.ts"
import type { SharedState } from "./SharedState.ts"
import { Ticks } from "./Ticks.ts"

/** Delay up to which a tick counts as taken in time, in milliseconds. */
export const late = 60_000

export class Ticker {
  private readonly job: JobSetup
  private readonly shared: SharedState
  private readonly queue: RunQueue
  private readonly course: Ticks
  private next: number | undefined

  constructor(job: JobSetup, shared: SharedState, queue: RunQueue) {
    this.job = job
    this.shared = shared
    this.queue = queue
    // Ticks that were due while no process was up have been missed, or are due now.
    this.course = new Ticks(job.timetable, shared.lastTick)
    this.next = this.course.after(shared.lastTick)
  }

  /** Next tick that will start a run, in milliseconds since the epoch. */
  get nextTick(): number | undefined {
    return this.shared.isTicking() ? this.next : undefined
  }

  /** Takes the ticks of the timetable. It is interrupted when the scheduler stops. */
  readonly ticks: Effect.Effect<void> = Effect.gen({ self: this }, function* () {
    while (this.next !== undefined) {
      const now = this.job.now()
      if (this.course.isSetBack(now)) yield* this.planFrom(now)
      else if (this.next > now) yield* sleepTowards(this.next)
      else yield* this.tick(this.next)
    }
  })

  /** Plans the next tick and the end of the backoff again, after the clock was set back. */
  private planFrom(now: number): Effect.Effect<void> {
    this.next = this.course.after(now)
    const planned = this.shared.change((state) => {
      const backoffUntil = Math.min(state.backoffUntil, now + state.delay)
      return backoffUntil === state.backoffUntil ? state : { ...state, backoffUntil }
    })
    return Effect.map(planned, () => this.queue.changed.openUnsafe())
  }

  /** Takes a due tick. If several ticks are due because the machine has slept, only the last one counts, unless `missed` is `"all"`. */
  private tick(first: number): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      yield* this.shared.refresh
      let tick = first
      let following = this.course.after(tick)
      const { missed = "last" } = this.job.options
      while (missed !== "all" && following !== undefined && following <= this.job.now()) {
        if (this.shared.isTicking()) this.queue.miss()
        tick = following
        following = this.course.after(tick)
        yield* Effect.yieldNow
      }
      this.course.take(tick)
      this.shared.lastTick = tick
      this.next = following
      const due = makeDue(this.job, tick, this.job.options.input, false)
      const isWanted = missed !== "none" || this.job.now() - tick < late
      if (this.shared.isTicking() && !this.shared.isKnown(due) && !(isWanted && this.queue.offer(due)))
        this.queue.miss()
      this.queue.changed.openUnsafe()
    })
  }
}
