/** Makes every run of `Workflow.durable` get its whole timeout, and then time out even if it is blocked. */
import type { Graph } from "../../../core/graph/Graph.ts"
import type { LoadedRun } from "../../journal/Journal.ts"
import { rollbackOf } from "../../journal/runStatus.ts"
import { timeoutMillisOf } from "../../records/metadata.ts"

/**
 * Returns a later deadline for a run that began later than its creator planned. For example, a signal prepares the run
 * that it may start, but that run begins only when the previous run with the same id has ended.
 */
export const correctedDeadline = ({ durable }: Graph, run: LoadedRun): number | undefined => {
  if (durable === undefined || run.deadline === undefined || run.visit.seq > 0) return undefined
  const deadline = run.startedAt + timeoutMillisOf(run)!
  return deadline - run.deadline >= 1 ? deadline : undefined
}

/**
 * Returns when to wake a run that is blocked as a poison run or for an operator's decision, so that it times out. If the
 * rollback itself is what blocks the run, waking it would only block it again.
 */
export const wakeTimeWhileBlocked = ({ durable }: Graph, run: LoadedRun): number | undefined =>
  durable === undefined || rollbackOf(run) !== undefined ? undefined : run.deadline

/** Whether a blocked run was woken by `wakeTimeWhileBlocked`, and must now roll back. */
export const hasTimedOutWhileBlocked = (graph: Graph, run: LoadedRun, now: number): boolean =>
  run.status === "blocked" && (wakeTimeWhileBlocked(graph, run) ?? Number.POSITIVE_INFINITY) <= now
