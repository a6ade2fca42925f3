/**
 * This process's copy of a job's state. All changes go through it, so that a durable job writes them to the journal.
 */
import { Effect, Function } from "effect"
import type { JobSetup } from "./JobSetup.ts"
import type { JobState } from "./JobState.ts"
import { type JobChange, withSkips } from "./SkippedTicks.ts"

export class SharedState {
  private readonly job: JobSetup
  private readonly onState: (state: JobState) => void
  private current: JobState
  /** Whether the scheduler has stopped in this process. */
  isStopped = false

  constructor(job: JobSetup, state: JobState, onState: (state: JobState) => void) {
    this.job = job
    this.current = state
    this.onState = onState
  }

  get state(): JobState {
    return this.current
  }

  /**
   * Applies a change and returns whether the state changed. For an in-memory job, the change happens during this call,
   * before the returned Effect runs. A durable job also picks up changes made by other processes.
   */
  change(change: JobChange): Effect.Effect<boolean> {
    const { durable } = this.job
    return withSkips(this.job, change, (update) => {
      if (durable !== undefined) return durable.change(this.state, update, (state) => this.setState(state))
      const before = this.state
      this.setState(update(before))
      return Effect.succeed(before !== this.state)
    })
  }

  /**
   * Like `change`, but retries after a defect in the journal, because a run whose end was never recorded would hold up
   * the job for good. Once the scheduler has stopped, the change is left to other processes.
   */
  record(change: JobChange): Effect.Effect<boolean> {
    const { durable } = this.job
    if (durable === undefined) return this.change(change)
    return Effect.catchDefect(durable.task.run(Effect.suspend(() => this.change(change))), () => Effect.succeed(false))
  }

  /** Reloads a durable job's state, to pick up changes made by other processes. */
  readonly refresh: Effect.Effect<unknown> = Effect.suspend(() => this.change(Function.identity))

  /** Whether the job currently starts runs at its scheduled times. */
  isTicking(): boolean {
    return !(this.state.paused || this.state.tripped || this.isStopped)
  }

  private setState(state: JobState): void {
    this.current = state
    this.onState(state)
  }
}
