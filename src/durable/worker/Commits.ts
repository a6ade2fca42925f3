/**
 * Commits the changes of a worker's runs, one at a time for each run. It waits while the journal is unavailable, or while
 * an open transaction has sent the run a message, and then tells the rest of the process about the write.
 */
import { Cause, Effect, Exit, Fiber } from "effect"
import { dieOnSelfInterruption } from "../../core/base/selfInterruption.ts"
import { type EndedStatus, isEnded } from "../../core/base/status.ts"
import type { Hooks } from "../../core/engine/visit/Visit.ts"
import type { Change, Committed } from "../journal/Journal.ts"
import type { Listeners } from "../journal/Listeners.ts"
import { backoff, retryAfterFailure } from "../journal/retryWhileUnavailable.ts"
import type { ActiveRuns } from "./ActiveRuns.ts"
import type { RunCommits, RunInVisit, WorkerHost } from "./host/WorkerHost.ts"
import type { BuildWrite } from "./host/Write.ts"
import type { OldVisits } from "./maintenance/retention.ts"
import type { Shutdown } from "./Shutdown.ts"
import { commitLast, recoverIfWritten } from "./writing/commitDefects.ts"
import { WriteQueue } from "./writing/WriteQueue.ts"

interface Host extends WorkerHost {
  readonly active: ActiveRuns
  readonly shutdown: Shutdown
  readonly oldVisits: OldVisits | undefined
  readonly followers: Listeners<number, (change: Change) => void>
  clearSuspicion(run: number): void
}

export class Commits implements RunCommits {
  private readonly worker: Host
  private readonly handlersHash: string | undefined
  private readonly queues = new Map<number, WriteQueue>()
  readonly endedCounts: Record<EndedStatus, number> = { done: 0, undone: 0, failed: 0, cancelled: 0 }

  constructor(worker: Host, handlersHash: string | undefined) {
    this.worker = worker
    this.handlersHash = handlersHash
  }

  write(change: Change): Effect.Effect<Committed> {
    return this.enqueue(change.run, () => ({ change, onAnswer: Effect.succeed }), false)
  }

  takeSignals(run: RunInVisit, change: Pick<Change, "taken" | "parts" | "cells">): Effect.Effect<Committed> {
    return this.write({
      ...change,
      run: run.key,
      get seq() {
        return run.seq
      }
    })
  }

  writeInVisit(
    run: RunInVisit,
    build: () => Omit<Change, "run" | "seq"> | undefined
  ): Effect.Effect<Committed | undefined> {
    const buildWrite: BuildWrite<Committed | undefined> = () => {
      const change = build()
      return change ? { change: { ...change, run: run.key, seq: run.seq }, onAnswer: Effect.succeed } : Effect.undefined
    }
    return this.enqueue(run.key, buildWrite, true)
  }

  enqueue<A>(run: number, build: BuildWrite<A>, isLazy: boolean): Effect.Effect<A> {
    // Nothing may come between building a change and giving it its place, so both happen in one operation of the fiber.
    const writing = Effect.callback<unknown>((resume) => {
      const fiber = Fiber.getCurrent()!
      const write = isLazy && this.queues.has(run) ? undefined : build()
      if (Effect.isEffect(write)) return resume(write)
      const existing = this.queues.get(run)
      if (existing !== undefined || write === undefined) return existing?.wait({ fiber, build, write, resume })
      const send = write.withEvents?.()
      const queue = new WriteQueue(run, this)
      this.queues.set(run, queue)
      resume(queue.lead(fiber, write, write.change, send))
    })
    // The cast is safe because the fiber is only resumed with what its own `build` or `onAnswer` has returned.
    return Effect.onExitPrimitive(writing as Effect.Effect<A>, (exit) => {
      if (Exit.isFailure(exit)) this.queues.get(run)?.onFailure(Fiber.getCurrent(), exit)
      return undefined
    })
  }

  onEmpty(run: number): void {
    this.queues.delete(run)
  }

  /** Only a `WriteQueue` may call this. */
  commit(change: Change, watching: Pick<Hooks, "stalled">): Effect.Effect<Committed> {
    const { worker } = this
    const handlers = change.standing?.status === "waiting" ? this.handlersHash : undefined
    const fullChange = handlers === undefined ? change : { ...change, handlers }
    const execution = worker.invocation === undefined ? worker.active.all.get(change.run) : undefined
    const writing = execution?.isFinishing
      ? commitLast(worker, fullChange, execution.owned.stop)
      : worker.journal.commit(fullChange)
    const onSuccess = (committed: Committed): Effect.Effect<Committed> => {
      if (committed === "Held") return Effect.flatMap(this.writeHeld(fullChange), onSuccess)
      // A run may be suspected of having crashed a process. Progress clears that suspicion, but merely consuming
      // messages does not.
      if (change.next ?? change.standing ?? change.parts ?? change.settled) worker.clearSuspicion(change.run)
      if (change.next !== undefined) worker.oldVisits?.recordVisit(change.run, change.seq + 1)
      const status = change.standing?.status
      if (status !== undefined && isEnded(status) && committed !== "Lost" && committed !== "Told")
        this.endedCounts[status]++
      for (const follower of worker.followers.forRun(change.run) ?? []) follower(change)
      worker.ancestors.notifyChanged(change.run)
      return Effect.succeed(committed)
    }
    // This runs for every transition, so the usual case of an available journal is kept to a single Effect.
    return Effect.matchCauseEffect(writing, {
      onSuccess,
      onFailure: (cause) =>
        Effect.failCause(cause).pipe(
          Effect.catch((error) =>
            retryAfterFailure(worker.journal, worker.code.graph.name, writing, error, {
              watching,
              isClosed: () => worker.shutdown.isClosed
            })
          ),
          dieOnSelfInterruption,
          Effect.catchCauseIf(Cause.hasDies, (cause) => recoverIfWritten(worker, change, cause)),
          Effect.flatMap(onSuccess)
        )
    })
  }

  /**
   * Retries a write that the journal postponed (`Held`) because an uncommitted transaction has sent the run a message.
   * Gives up without writing if this process has to release the run first.
   */
  private writeHeld(change: Change): Effect.Effect<Committed> {
    const { worker } = this
    const isOwned = () => !(worker.active.all.get(change.run)?.owned.stop.isSuspended ?? worker.shutdown.isClosed)
    const commitAgain = worker.waitFor(Effect.suspend(() => worker.journal.commit({ ...change, hasWaited: true })))
    const writing = Effect.repeat(commitAgain, {
      schedule: backoff,
      while: (committed) => committed === "Held" && isOwned()
    })
    const waiting = this.sendersOf(change.run).pipe(
      Effect.flatMap((senderIds) => this.awaitSenders(change.run, senderIds, isOwned)),
      Effect.flatMap((isOpen) => (isOpen ? Effect.succeed<Committed>("Held") : writing))
    )
    return Effect.map(worker.whileIdle(change.run, waiting), (committed) => (committed === "Held" ? "Told" : committed))
  }

  awaitOpenSends(run: number): Effect.Effect<void> {
    return Effect.flatMap(this.sendersOf(run), (senderIds) =>
      senderIds.length === 0
        ? Effect.void
        : Effect.asVoid(this.worker.whileIdle(run, this.awaitSenders(run, senderIds)))
    )
  }

  private sendersOf(run: number): Effect.Effect<ReadonlyArray<string>> {
    return this.worker.waitFor(Effect.suspend(() => this.worker.journal.senders(run)))
  }

  /**
   * Waits until the given transactions have ended, or `shouldWait` returns false. Returns whether any of them is still
   * open.
   */
  private awaitSenders(run: number, senderIds: ReadonlyArray<string>, shouldWait = () => true): Effect.Effect<boolean> {
    const isAnyOpen = Effect.map(this.sendersOf(run), (open) => open.some((sender) => senderIds.includes(sender)))
    return Effect.repeat(isAnyOpen, { schedule: backoff, while: (isOpen) => isOpen && shouldWait() })
  }
}
