/** The background tasks of one worker, by purpose. */
import { Cause, Effect, Exit, Latch } from "effect"
import { BackgroundTask } from "../../../core/base/BackgroundTask.ts"
import { log } from "../../../core/base/log.ts"

export class WorkerTasks {
  private readonly workflow: string
  private readonly byPurpose = new Map<string, BackgroundTask>()
  private readonly stopped = Latch.makeUnsafe()

  constructor(workflow: string) {
    this.workflow = workflow
  }

  /** `purpose` completes the sentence "Sluice could not … of workflow 'Order'". */
  get(purpose: string): BackgroundTask {
    const task =
      this.byPurpose.get(purpose) ?? new BackgroundTask(`${purpose} of workflow '${this.workflow}'`, this.stopped)
    this.byPurpose.set(purpose, task)
    return task
  }

  /** From now on, no task is restarted. The next process takes over what they leave undone. */
  stop(): void {
    this.stopped.openUnsafe()
  }

  untilStopped(work: Effect.Effect<unknown>): Effect.Effect<unknown> {
    return Effect.raceFirst(work, this.stopped.await)
  }

  /** Logs the defect, if any, of a short-lived fiber whose work cannot simply be repeated. */
  reportExit(exit: Exit.Exit<unknown>): Effect.Effect<void> | undefined {
    return Exit.isFailure(exit) && Cause.hasDies(exit.cause) && !this.stopped.isOpen()
      ? log("Error", `A background operation of workflow '${this.workflow}' has failed`, exit.cause)
      : undefined
  }
}
