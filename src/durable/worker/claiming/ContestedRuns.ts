/**
 * Ends the loop in which an old process blocks a run, and a new one unblocks it.
 *
 * Suppose a deploy adds a state, and an old process claims a run in that state. It blocks the run, and a new process
 * unblocks it. Both then race to claim the run, and the one that is nearer to the database may win every time. A claim
 * cannot leave out one run, so a process that keeps blocking the same run briefly claims no runs of that workflow.
 */

/** A second block is not enough, because an operator in another process may have retried all the blocked runs. */
const blocksInLoop = 3

/** Long enough for the other process to unblock the run and claim it. That process also gets our other runs meanwhile. */
const pauseMillis = 1000

const maxRememberedRuns = 100_000

export class ContestedRuns {
  private readonly blockCounts = new Map<number, number>()
  private pausedUntil = Number.NEGATIVE_INFINITY

  /** The earliest time at which this process may poll for the workflow's runs, in epoch milliseconds. */
  get claimsResumeAt(): number {
    return this.pausedUntil
  }

  /** Called when this process blocks a run that other processes may unblock. */
  recordBlock(key: number, now: number): void {
    const count = (this.blockCounts.get(key) ?? 0) + 1
    if (this.blockCounts.size === maxRememberedRuns) this.blockCounts.clear()
    this.blockCounts.set(key, count)
    if (count >= blocksInLoop) this.pausedUntil = now + pauseMillis
  }

  /** Called when an operator in this process changes a run. Its next block then says nothing about other processes. */
  forget(key: number): void {
    this.blockCounts.delete(key)
  }
}
