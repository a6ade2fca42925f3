/** State of a job as this process knows it. Each change passes through here, so that a durable job stores it. */
import { Effect, Function } from "effect"
import type { JobSetup } from "./JobSetup.ts"
import type { JobState } from "./JobState.ts"
import { type JobChange, withSkips } from "./SkippedTicks.ts"

export class SharedState {
  private readonly job: JobSetup
  private readonly onState: (state: JobState) => void
  private known: JobState
  /** Whether the scheduler has stopped in this process. */
  isStopped = false

  constructor(job: JobSetup, state: JobState, onState: (state: JobState) => void) {
    this.job = job
    this.known = state
    this.onState = onState
  }

  get state(): JobState {
    return this.known
  }

  /**
   * Changes the state of the job, and returns whether it has changed. For a job in memory, the change is complete when this function
   * returns. Other processes may change the state of a durable job, too. This process then takes over the stored state.
   */
  change(change: JobChange): Effect.Effect<boolean> {
    const { durable } = this.job
    return withSkips(this.job, change, (changed) => {
      if (durable !== undefined) return durable.change(this.state, changed, (state) => this.adopt(state))
      const before = this.state
      this.adopt(changed(before))
      return Effect.succeed(before !== this.state)
    })
  }

  /** Takes over the changes of other processes. */
  readonly refresh: Effect.Effect<unknown> = Effect.suspend(() => this.change(Function.identity))

  /** Whether ticks start runs. */
  isTicking(): boolean {
    return !(this.state.paused || this.state.tripped || this.isStopped)
  }

  private adopt(state: JobState): void {
    this.known = state
    this.onState(state)
  }
}
