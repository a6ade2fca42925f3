/** State of a job as this process knows it. Each change passes through here, so that a durable job stores it. */
import { Effect, Function } from "effect"
import type { Due } from "./Due.ts"
import type { DurableJob } from "./DurableJob.ts"
import type { JobState } from "./JobState.ts"

export class SharedState {
  private readonly durable: DurableJob | undefined
  private readonly onState: (state: JobState) => void
  private known: JobState
  /** Last tick that this process has taken. The next change stores it. */
  lastTick: number
  /** Whether the scheduler has stopped in this process. */
  isStopped = false

  constructor(state: JobState, durable: DurableJob | undefined, onState: (state: JobState) => void) {
    this.known = state
    this.lastTick = state.last
    this.durable = durable
    this.onState = onState
  }

  get state(): JobState {
    return this.known
  }

  /**
   * Changes the state of the job, and returns whether it has changed. For a job in memory, the change is complete when this function
   * returns. Other processes may change the state of a durable job, too. This process then takes over the stored state.
   */
  change(change: (state: JobState) => JobState): Effect.Effect<boolean> {
    const changed = (state: JobState) => {
      const next = change(state)
      return next === state ? state : { ...next, last: this.lastTick }
    }
    if (this.durable === undefined) {
      const before = this.state
      this.adopt(changed(before))
      return Effect.succeed(before !== this.state)
    }
    return this.durable.change(this.state, changed, (state) => this.adopt(state))
  }

  /** Takes over the changes of other processes. */
  readonly refresh: Effect.Effect<unknown> = Effect.suspend(() => this.change(Function.identity))

  /** Whether ticks start runs. */
  isTicking(): boolean {
    return !(this.state.paused || this.state.tripped || this.isStopped)
  }

  /** Whether another process has already taken a tick. */
  isKnown({ id }: Due): boolean {
    return this.state.run?.id === id || this.state.ended.includes(id)
  }

  private adopt(state: JobState): void {
    this.known = state
    this.onState(state)
  }
}
