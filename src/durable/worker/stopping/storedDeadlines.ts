/** Finds the deadlines of a state and its branches in a checkpoint. Times are in epoch milliseconds. */
import { parseCallingGeneration } from "../../../core/engine/idempotency/idempotencyKeys.ts"
import { branchOfTimeoutRecord } from "../../../core/engine/storedNames.ts"
import { type CheckpointData, startLayer } from "../../journal/checkpointData.ts"

/** When the state's timeouts and its join's `within` expire. */
export const limitTimes = (limits: Iterable<readonly [layer: string | number, end: number]> = []): Array<number> =>
  [...limits].flatMap(([layer, end]) => (Number(layer) === startLayer ? [] : end))

export const timerTimes = (timers: CheckpointData["heard"]): Array<number> =>
  Object.values(timers?.times ?? {}).flatMap(({ at }) => at ?? [])

export class BranchDeadlines {
  /** The earliest timeout of each branch that has one. */
  readonly byBranch: Map<string, number> = new Map()

  constructor({ positions = {} }: CheckpointData) {
    for (const [record, { until }] of Object.entries(positions)) {
      const branch = branchOfTimeoutRecord(record)
      if (branch !== undefined) this.byBranch.set(branch, Math.min(until, this.byBranch.get(branch) ?? until))
    }
  }

  ofChild(id: string): number {
    const branch = this.byBranch.size === 0 ? undefined : parseCallingGeneration(id).branch
    return (branch && this.byBranch.get(branch.name)) ?? Infinity
  }

  earliest(after: number = -Infinity): number {
    return [...this.byBranch.values()].reduce((first, end) => (end > after ? Math.min(first, end) : first), Infinity)
  }
}
