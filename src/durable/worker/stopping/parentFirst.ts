/**
 * The rule that lets a parent catch up before its children start more work.
 *
 * Suppose a customer sends `Cancel` to a parent while no process is running, and its child becomes due later. The next
 * process finds both runs due. If it started them together, the child would ship while the parent was cancelling it.
 * So the child waits. The wait is limited, because the parent may have no process, or its handler may need the child.
 */
import { parseCallingGeneration } from "../../../core/engine/idempotency/idempotencyKeys.ts"
import { type CheckpointData, startLayer } from "../../../core/engine/parking/checkpointData.ts"
import { branchOfTimeoutRecord } from "../../../core/engine/storedNames.ts"
import type { Invocation } from "../host/Invocation.ts"

/** The longest wait for a parent whose workflow this process executes. */
export const maxWaitMillis = 30_000

/** The longest wait for any other parent. An application opens a child's workflow shortly before its parent's. */
const maxWaitForOthersMillis = 5000

/** A parent that is loaded this soon after a signal or timer is on time, and handles it concurrently with its work. */
const onTimeMillis = 1000

/** What a run has yet to handle. Times are in epoch milliseconds. */
export interface Agenda {
  readonly workflow: string
  /** When this process loaded the run. A run that is `elsewhere` belongs to another process, which may have died. */
  readonly loadedAt: number | "elsewhere" | "unloaded"
  /** The time of the earliest signal, timer or deadline that could make the run give up this child, or `Infinity`. */
  dueAt(childId: string): number
}

export interface ChildWorker {
  /** When the worker began to execute runs. */
  readonly startedAt: number
  readonly invocation: Invocation | undefined
  /** Which worker of this process could load a run of the workflow now. */
  workerFor(workflow: string): "available" | "none" | "needsOurSlot"
}

/** Returns until when a child waits for a parent that has been due since `dueAt`. That time may have passed. */
export const endOfWait = ({ loadedAt, workflow }: Agenda, dueAt: number, worker: ChildWorker): number => {
  const { invocation, startedAt } = worker
  const parentWorker = worker.workerFor(workflow)
  const isLoadedHere = typeof loadedAt === "number"
  const isBehind =
    loadedAt === "unloaded"
      ? parentWorker !== "needsOurSlot"
      : dueAt <= startedAt || (isLoadedHere && dueAt < loadedAt - onTimeMillis)
  if (!isBehind) return Number.NEGATIVE_INFINITY
  const since = isLoadedHere ? loadedAt : Math.max(startedAt, dueAt)
  const end = since + (parentWorker === "none" ? maxWaitForOthersMillis : maxWaitMillis)
  // Steps start only in the first half of a call to `work`, and the parent may be due in every call.
  return invocation === undefined ? end : Math.min(end, invocation.began + invocation.timeout / 4)
}

/** Returns the earliest of a state's timeouts, its join's deadline and its timers. */
export const earliestDeadline = (
  limits: Iterable<readonly [layer: string | number, end: number]>,
  timers: CheckpointData["heard"]
): number =>
  Math.min(
    ...[...limits].flatMap(([layer, end]) => (Number(layer) === startLayer ? [] : end)),
    ...Object.values(timers?.times ?? {}).flatMap(({ at }) => at ?? [])
  )

/** Returns a function that finds the earliest stored timeout of the branch that called a child. */
export const branchDeadlines = ({ positions = {} }: CheckpointData): ((childId: string) => number) => {
  const ends = new Map<string | undefined, number>()
  for (const [record, { until }] of Object.entries(positions)) {
    const branch = branchOfTimeoutRecord(record)
    if (branch !== undefined) ends.set(branch, Math.min(until, ends.get(branch) ?? until))
  }
  return (id) => (ends.size === 0 ? Infinity : (ends.get(parseCallingGeneration(id).branch?.name) ?? Infinity))
}

/** Whether one branch's success can decide a join while others are still working. */
export const isRace = (work: { readonly strategy?: { readonly _tag: string }; readonly until?: true }): boolean =>
  work.until ?? !["all", "allSettled", "fewFailed"].includes(work.strategy?._tag ?? "all")
