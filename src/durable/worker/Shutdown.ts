/**
 * Takes a worker through its shutdown. Once that has begun, the worker claims no run and starts no step. The steps in
 * progress get until a deadline, and are then interrupted. After that, the worker is closed.
 */
import { Context, Duration, Effect, Option } from "effect"
import { count } from "../../core/base/displayText.ts"
import { log } from "../../core/base/log.ts"
import type { ActiveRuns } from "./ActiveRuns.ts"
import type { OwnershipTransfers } from "./claiming/OwnershipTransfers.ts"
import type { Poller } from "./claiming/Poller.ts"
import type { TimerHandover } from "./claiming/TimerHandover.ts"
import { interruptionTime } from "./host/Invocation.ts"
import { ShutdownTime } from "./host/options.ts"
import type { WorkerHost } from "./host/WorkerHost.ts"
import { releaseLastParents } from "./lastParents.ts"
import { awaitStragglers } from "./slowShutdown.ts"

interface Host extends WorkerHost {
  readonly shutdown: Shutdown
  readonly active: ActiveRuns
  readonly transfers: OwnershipTransfers
  readonly handover: TimerHandover
  readonly poller: Poller
  readonly isOwner: boolean
}

export class Shutdown {
  private readonly worker: Host
  hasBegun = false
  /** Set at the end of a shutdown. From then on, operations give up instead of waiting for an unavailable journal. */
  isClosed = false
  group: ReadonlyArray<Host> | undefined
  private getDefaultTimeout: () => Duration.Duration = ShutdownTime.defaultValue()
  /** When the steps in progress are interrupted, in epoch milliseconds. */
  private deadline: number | undefined

  constructor(worker: Host) {
    this.worker = worker
  }

  /** Reads the default timeout from the services of the worker's Layer. */
  configure(context: Context.Context<never>): void {
    this.getDefaultTimeout = Context.get(context, ShutdownTime)
  }

  joinGroup(workers: ReadonlyArray<Host>): void {
    this.group = workers
  }

  /** Stops taking runs and starting steps. Returns the deadline for the steps in progress, which the first call sets. */
  begin(): number {
    const { worker } = this
    this.hasBegun = true
    this.deadline ??= worker.now() + Duration.toMillis(worker.options.shutdownTimeout ?? this.getDefaultTimeout())
    return this.deadline
  }

  /** Begins the shutdown if necessary, and releases all runs. */
  complete(): Effect.Effect<void> {
    return this.stop(Duration.millis(Math.max(0, this.begin() - this.worker.now())), Effect.void)
  }

  /** Releases all runs at the end of a `Durable.work` call, whose own time limit is the deadline. */
  endInvocation(beforeInterrupting: Effect.Effect<void>): Effect.Effect<void> {
    return this.stop(Duration.infinity, beforeInterrupting)
  }

  /**
   * Whether to stop waiting for an unavailable journal. The last steps of the other workflows in a `Durable.group` may
   * still call this one. Giving up would interrupt such a step, and block its run.
   */
  readonly shouldGiveUp = (): boolean =>
    this.isClosed && !this.group?.some(({ isOwner, shutdown }) => isOwner && !shutdown.isClosed)

  /**
   * Stops starting new steps, and waits up to `timeout` for running steps before interrupting them. Inside a
   * `Durable.work` call, the call's own time limit can shorten the wait.
   */
  private stop(timeout: Duration.Duration, beforeInterrupting: Effect.Effect<void>): Effect.Effect<void> {
    const { worker } = this
    const { active, invocation, transfers } = worker
    const allReleased = active.whenEmpty(transfers, invocation !== undefined)
    const stopping = Effect.gen({ self: this }, function* () {
      this.hasBegun = true
      worker.tasks.stop()
      worker.handover.askIfUnavailable()
      worker.ancestors.notifyAll()
      worker.poller.recheck()
      const remaining =
        invocation === undefined ? timeout : Duration.millis(Math.max(0, interruptionTime(invocation) - worker.now()))
      const mayHaveParents = invocation === undefined && active.all.size > 0
      const releasing = mayHaveParents
        ? Effect.raceFirst(allReleased, releaseLastParents(worker.journal, active, transfers))
        : allReleased
      if (Option.isSome(yield* Effect.timeoutOption(releasing, Duration.min(timeout, remaining)))) return
      this.isClosed = true
      yield* beforeInterrupting
      const { size } = active.all
      for (const { waits } of active.all.values()) waits.suspend()
      yield* awaitStragglers(active, allReleased, invocation)
      const { name } = worker.code.graph
      if (size > 0)
        yield* log(
          "Info",
          `Workflow '${name}' stopped with ${count(size, "run")} in progress. The next process restarts the current step of each`
        )
    })
    return Effect.ensuring(
      stopping,
      Effect.sync(() => {
        this.isClosed = true
      })
    )
  }
}
