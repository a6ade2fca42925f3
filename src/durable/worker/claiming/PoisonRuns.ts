/**
 * Suspects: runs that may be poison runs. Their process has died repeatedly during their present visit. Most suspects only executed beside
 * the poison run. So suspects start one after the other, and the harmless ones are not blocked.
 */
import type { LoadedRun } from "../../journal/Journal.ts"
import { hasToQueue } from "../../journal/runStatus.ts"

/** Number of process deaths after which a run is a suspect. */
const deaths = 2

/** Time of the trial of a suspect, in milliseconds. A suspect that still executes after it is not considered the cause. */
const trial = 10_000

/** Returns the reason for blocking a run whose process has died too often. */
export const describePoison = ({ recoveries, visit }: LoadedRun): string =>
  `Poison run: its process died ${recoveries} times in state '${visit.place}'. Fix the handler, then retry the run`

export class PoisonRuns {
  /** Start times of the suspects that execute now, by run key. */
  private readonly active = new Map<number, number>()
  /** Keys of the suspects that have to wait. */
  private readonly later = new Set<number>()

  /**
   * Splits the taken runs into those that may start and those that have to wait. The suspects with the fewest deaths start first. A run
   * with more than `most` deaths is not a suspect: it will be blocked. A run that has to queue is none either: no handler is called for it.
   */
  admit(
    runs: ReadonlyArray<LoadedRun>,
    now: number,
    most: number
  ): readonly [begin: ReadonlyArray<LoadedRun>, wait: ReadonlyArray<LoadedRun>] {
    const isSuspect = (run: LoadedRun) => run.recoveries >= deaths && run.recoveries <= most && !hasToQueue(run, now)
    if (!runs.some(isSuspect)) return [runs, []]
    const room = this.room(now)
    const suspects = runs.filter(isSuspect).sort((one, other) => one.recoveries - other.recoveries)
    for (const { key } of suspects.slice(0, room)) {
      this.active.set(key, now)
      this.later.delete(key)
    }
    const wait = suspects.slice(room)
    for (const { key } of wait) this.later.add(key)
    return [runs.filter((run) => !wait.includes(run)), wait]
  }

  has(key: number): boolean {
    return this.active.has(key)
  }

  /** Removes a suspect that has made progress, or that only waits. Returns whether the run was a suspect. */
  clear(key: number): boolean {
    return this.active.delete(key)
  }

  /** Takes the key of the next waiting suspect, if one may start. Another process may have taken that run meanwhile. */
  takeNext(now: number): number | undefined {
    const [next] = this.later
    if (next === undefined || this.room(now) === 0) return undefined
    this.later.delete(next)
    return next
  }

  /**
   * Number of suspects that may start. Those on trial are at most as many as those that have survived theirs, or one. So of suspects with
   * long steps, 1 starts at once, 1 after 10 seconds, 2 after 20, and 4 after 30.
   */
  private room(now: number): number {
    const tried = [...this.active.values()].filter((began) => now - began < trial).length
    return Math.max(0, Math.max(1, this.active.size - tried) - tried)
  }
}
