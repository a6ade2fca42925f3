/**
 * Enforces concurrency and rate limits in SQLite. Limits apply per tag value, such as per customer, and runs with the
 * same values share a queue.
 */
import type { Move } from "../../../journal/Journal.ts"
import { limitsNoteName } from "../../../journal/storedNames.ts"
import { admitQueuedRuns, type Queue, type QueueLimits, readLimits } from "../../../journal/tagLimits.ts"
import { queryOne } from "./Sql.ts"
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

  /** Starts as many of the runs waiting in a queue as its limits allow. */
  admit(workflow: string, queue: string, now: number): void {
    const limits = this.limitsOf(workflow)
    const status = limits.rate === undefined ? "running" : "queued"
    const access: Queue = {
      maxRuns: queryOne<{ n: number }>(this.tables.sql.lastRun)!.n,
      usedSlots: () => queryOne<{ count: number }>(this.tables.sql.usedSlots, workflow, queue)!.count,
      next: () => queryOne<{ n: number }>(this.tables.sql.nextInQueue, workflow, queue, limits.keepsOrder ? 1 : 0)?.n,
      due: () => queryOne<{ count: number }>(this.tables.sql.dueInQueue, workflow, queue)!.count,
      begun: (n, after) => queryOne<{ began: number }>(this.tables.sql.begun, workflow, queue, after, n)?.began,
      admit: (run) => void this.tables.sql.admit.run(status, now, run),
      putOff: (run, until) => void this.tables.sql.delay.run(until, run),
      queueDue: () => void this.tables.sql.queueDue.run(workflow, queue, now)
    }
    admitQueuedRuns(limits, access, now)
  }
}
