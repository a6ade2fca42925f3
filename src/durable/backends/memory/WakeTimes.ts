/**
 * Keeps the runs that have a wake-up time in the order of that time, like an index in a database. A worker asks for the
 * due runs after every signal, and would otherwise have to look at all runs each time.
 */
import type { Served } from "../../journal/Journal.ts"
import { binarySearch } from "./binarySearch.ts"
import type { MemoryRun } from "./MemoryRun.ts"

/** A run's wake-up time must not change between `add` and `remove`. */
export class WakeTimes {
  private readonly byWorkflow = new Map<string, Array<MemoryRun>>()

  add(run: MemoryRun): void {
    if (run.standing.wakeAt === undefined) return
    const runs = this.byWorkflow.get(run.record.workflow) ?? []
    this.byWorkflow.set(run.record.workflow, runs)
    runs.splice(positionIn(runs, run), 0, run)
  }

  remove(run: MemoryRun): void {
    if (run.standing.wakeAt === undefined) return
    const runs = this.byWorkflow.get(run.record.workflow)!
    runs.splice(positionIn(runs, run), 1)
  }

  clear(): void {
    this.byWorkflow.clear()
  }

  /** Returns the most urgent runs first. */
  dueAt(served: Served, now: number): ReadonlyArray<MemoryRun> {
    const due = Object.entries(served).flatMap(([workflow, versions]) => {
      const runs = this.byWorkflow.get(workflow) ?? []
      const dueCount = binarySearch(runs, ({ standing }) => standing.wakeAt! > now)
      return runs.slice(0, dueCount).filter(({ record }) => versions.includes(record.version))
    })
    return due.sort((a, b) => a.record.priority - b.record.priority || compare(a, b))
  }

  earliest(served: Served): number | undefined {
    const firsts = Object.entries(served).flatMap(
      ([workflow, versions]) =>
        this.byWorkflow.get(workflow)?.find(({ record }) => versions.includes(record.version)) ?? []
    )
    return firsts.sort(compare)[0]?.standing.wakeAt
  }
}

/** If both times are infinite, their difference is `NaN`, and the keys decide too. */
const compare = (a: MemoryRun, b: MemoryRun): number => a.standing.wakeAt! - b.standing.wakeAt! || a.key - b.key

const positionIn = (runs: ReadonlyArray<MemoryRun>, run: MemoryRun): number =>
  binarySearch(runs, (other) => compare(other, run) >= 0)
