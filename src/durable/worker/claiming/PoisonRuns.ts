/**
 * Isolates poison runs, which crash every process that executes them. A run becomes a suspect after repeated crashes in
 * its current state. Most suspects only shared a process with the culprit, so we start suspects one at a time to find
 * out which one to block.
 */
import type { LoadedRun } from "../../journal/Journal.ts"
import { hasToQueue } from "../../journal/runStatus.ts"

const crashesUntilSuspect = 2

/** A suspected run counts as harmless once it has run for this long without crashing the process. */
const trialMillis = 10_000

export const describePoison = ({ recoveries, visit }: LoadedRun): string =>
  `Poison run: its process died ${recoveries} times in state '${visit.place}'. Fix the handler, then retry the run`

export class PoisonRuns {
  private readonly active = new Map<number, number>()
  private readonly waiting = new Set<number>()

  /**
   * Splits claimed runs into those that may start and those that must wait. Suspects with the fewest crashes go first.
   * Runs that are about to be blocked or queued are not held back, because no handler is called for them.
   */
  admit(
    runs: ReadonlyArray<LoadedRun>,
    now: number,
    maxRecoveries: number
  ): readonly [begin: ReadonlyArray<LoadedRun>, wait: ReadonlyArray<LoadedRun>] {
    const isSuspect = (run: LoadedRun) =>
      run.recoveries >= crashesUntilSuspect && run.recoveries <= maxRecoveries && !hasToQueue(run, now)
    if (!runs.some(isSuspect)) return [runs, []]
    const capacity = this.capacityAt(now)
    const suspects = runs.filter(isSuspect).sort((a, b) => a.recoveries - b.recoveries)
    for (const { key } of suspects.slice(0, capacity)) {
      this.active.set(key, now)
      this.waiting.delete(key)
    }
    const wait = suspects.slice(capacity)
    for (const { key } of wait) this.waiting.add(key)
    return [runs.filter((run) => !wait.includes(run)), wait]
  }

  has(key: number): boolean {
    return this.active.has(key)
  }

  /**
   * Stops suspecting a run of causing crashes, because it has made progress or is only waiting. Returns whether it was
   * suspected.
   */
  clear(key: number): boolean {
    return this.active.delete(key)
  }

  /**
   * Removes and returns the key of the next suspected run that is waiting for its turn, if one may start now. Another
   * process may already have claimed that run.
   */
  takeNext(now: number): number | undefined {
    const [next] = this.waiting
    if (next === undefined || this.capacityAt(now) === 0) return undefined
    this.waiting.delete(next)
    return next
  }

  /**
   * Returns how many more suspected runs may start. We start with one. Each active suspect that survives for
   * `trialMillis` lets us test one more at a time. With long steps, 1 run starts immediately, 1 after 10 seconds, 2
   * after 20, and 4 after 30.
   */
  private capacityAt(now: number): number {
    const onTrial = [...this.active.values()].filter((startedAt) => now - startedAt < trialMillis).length
    return Math.max(0, Math.max(1, this.active.size - onTrial) - onTrial)
  }
}
