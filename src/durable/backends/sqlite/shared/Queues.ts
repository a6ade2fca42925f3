/** Queues of runs with an equal tag. */
import type { Move } from "../../../journal/Journal.ts"
import { limitsNoteName } from "../../../journal/storedNames.ts"
import { admitQueuedRuns, type Queue, type QueueLimits, readLimits } from "../../../journal/tagLimits.ts"
import { one } from "./Sql.ts"
import type { Tables } from "./Tables.ts"

export class Queues {
  private readonly tables: Tables

  constructor(tables: Tables) {
    this.tables = tables
  }

  requeue(moves: ReadonlyArray<Move>): void {
    for (const { hasBegun, queue, releasesSlot, run } of moves)
      this.tables.sql.requeue.run(queue, hasBegun ? 1 : 0, releasesSlot ? 1 : 0, run)
  }

  limitsOf(workflow: string): QueueLimits {
    return readLimits(this.tables.note(limitsNoteName(workflow), undefined))
  }

  /** Lets the next runs of a queue begin. */
  admit(workflow: string, queue: string, now: number): void {
    const limits = this.limitsOf(workflow)
    const status = limits.rate === undefined ? "running" : "queued"
    const access: Queue = {
      maxRuns: one<{ n: number }>(this.tables.sql.lastRun)!.n,
      usedSlots: () => one<{ count: number }>(this.tables.sql.usedSlots, workflow, queue)!.count,
      next: () => one<{ n: number }>(this.tables.sql.nextInQueue, workflow, queue, limits.keepsOrder ? 1 : 0)?.n,
      due: () => one<{ count: number }>(this.tables.sql.dueInQueue, workflow, queue)!.count,
      begun: (n, after) => one<{ began: number }>(this.tables.sql.begun, workflow, queue, after, n)?.began,
      admit: (run) => void this.tables.sql.admit.run(status, now, run),
      putOff: (run, until) => void this.tables.sql.delay.run(until, run),
      queueDue: () => void this.tables.sql.queueDue.run(workflow, queue, now)
    }
    admitQueuedRuns(limits, access, now)
  }
}
