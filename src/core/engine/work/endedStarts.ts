/**
 * Starts of a guard that have ended without a result. A guard cannot be stored. So if a durable run is parked after such starts,
 * they end in the same way after the restart, without their work, and the guard gets as far as it was.
 */
import { Cause, Effect, Exit } from "effect"
import type { AnyEffect } from "../../graph/Spec.ts"
import type { RunJournal, Visit } from "../model.ts"
import type { Position } from "../waits/RestNotes.ts"
import { depthOf, failedBefore } from "../waits/resumed.ts"
import { ofStart } from "../storedNames.ts"

/** Time that a guard gets beyond twice its earlier time to interrupt a start again, in milliseconds. After that, the start does its work. */
const grace = 1000

export class EndedStarts {
  private readonly journal: RunJournal
  private readonly visit: Visit
  private count = 0
  private readonly ended = new Map<string, readonly [cause: Cause.Cause<unknown>, times: Position]>()

  constructor(journal: RunJournal, visit: Visit) {
    this.journal = journal
    this.visit = visit
  }

  /** Executes the next start, or lets it end as it has before the restart. */
  next(start: AnyEffect): AnyEffect {
    return Effect.clockWith((clock) => {
      const name = ofStart(this.visit.named?.name, depthOf(this.visit.frame), this.count++)
      const since = clock.currentTimeMillisUnsafe()
      return Effect.onExitPrimitive(this.asBefore(name, start), (exit) => {
        if (Exit.isSuccess(exit)) return undefined
        this.ended.set(name, [exit.cause, { since, until: clock.currentTimeMillisUnsafe() }])
        // A callee stores its own failure, which the restart reads in its turn.
        if (this.visit.node.callees.length === 0) this.note(name)
        return undefined
      })
    })
  }

  private asBefore(name: string, start: AnyEffect): AnyEffect {
    const cause = failedBefore(this.journal, name)
    if (cause === undefined) return start
    const { notes } = this.journal.waits
    const { since = 0, until = 0 } = notes.positions.take(name) ?? {}
    notes.forget(name)
    return Cause.hasInterrupts(cause) ? Effect.delay(start, 2 * (until - since) + grace) : Effect.failCause(cause)
  }

  private note(name: string): void {
    const { failures, positions } = this.journal.waits.notes
    const [cause, times] = this.ended.get(name)!
    failures.all.set(name, cause)
    positions.all.set(name, times)
  }

  /** Executes an undo of ended starts. The run stays in its process as long as it can. */
  undoing(undo: Effect.Effect<void>): Effect.Effect<void> {
    return Effect.suspend(() => {
      for (const name of this.ended.keys()) this.note(name)
      return this.journal.waits.waitSet.pinned(undo)
    })
  }

  /** Executes the guard, and forgets its starts at its end. */
  around(guard: AnyEffect): AnyEffect {
    return Effect.onExitPrimitive(guard, () => {
      for (const name of this.ended.keys()) this.journal.waits.notes.forget(name)
      return undefined
    })
  }
}
