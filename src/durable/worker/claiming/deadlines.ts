/** Makes every run of `Workflow.durable` get its whole timeout, and then time out even if it is blocked. */

import { Duration } from "effect"
import { metadataNames } from "../../../core/engine/names/runMetadata.ts"
import type { Graph } from "../../../core/graph/Graph.ts"
import type { LoadedRun } from "../../journal/Journal.ts"
import type { Entries } from "../../journal/runEntries.ts"
import { hasOutlastedTimeout, rollbackOf } from "../../journal/runStatus.ts"
import { metadataEntryName } from "../../journal/storedNames.ts"
import { editMetadata, readMetadata, timeoutMillisOf } from "../../records/metadata.ts"

export interface DeadlineChange {
  /** `null` if the run no longer times out. */
  readonly deadline: number | null
  readonly cells?: Entries
}

/** Returns the change that a claimed run's deadline needs before the run continues, if any. */
export const correctDeadline = ({ durable }: Graph, run: LoadedRun): DeadlineChange | undefined =>
  durable === undefined || run.deadline === undefined
    ? undefined
    : (renewWithDeployedTimeout(run, Duration.toMillis(durable.timeout)) ?? postponeForLateStart(run))

/** See `requestDeployedTimeout`. */
const renewWithDeployedTimeout = (run: LoadedRun, timeoutMillis: number): DeadlineChange | undefined => {
  const name = metadataNames.timeoutRenewal()
  // This is asked for every claim, and the metadata may be large, so avoid parsing it.
  const retriedAt = run.cells[metadataEntryName]?.includes(name) ? readMetadata(run.cells)[name] : undefined
  if (retriedAt === undefined) return undefined
  const hasTimeout = Number.isFinite(timeoutMillis)
  const cells = editMetadata(run.cells, (metadata) => {
    for (const outdated of [name, metadataNames.ownTimeout(), metadataNames.runTimeout()]) metadata.delete(outdated)
    if (hasTimeout) metadata.set(metadataNames.runTimeout(), timeoutMillis)
  })
  return { deadline: hasTimeout ? retriedAt + timeoutMillis : null, cells }
}

/**
 * A run may begin later than its creator planned. For example, a signal prepares the run that it may start, but that run
 * begins only when the previous run with the same id has ended.
 */
const postponeForLateStart = (run: LoadedRun): DeadlineChange | undefined => {
  if (run.visit.seq > 0) return undefined
  const deadline = run.startedAt + timeoutMillisOf(run)!
  return deadline - run.deadline! >= 1 ? { deadline } : undefined
}

/**
 * Returns when to wake a run that is blocked as a poison run or for an operator's decision, so that it times out. If the
 * rollback itself is what blocks the run, waking it would only block it again.
 */
export const wakeTimeWhileBlocked = ({ durable }: Graph, run: LoadedRun): number | undefined =>
  durable === undefined || rollbackOf(run) !== undefined || hasOutlastedTimeout(run) ? undefined : run.deadline

/** Whether a blocked run was woken by `wakeTimeWhileBlocked`, and its timeout must now be handled. */
export const hasTimedOutWhileBlocked = (graph: Graph, run: LoadedRun, now: number): boolean =>
  run.status === "blocked" && (wakeTimeWhileBlocked(graph, run) ?? Number.POSITIVE_INFINITY) <= now

export const earlierOf = (a: number | undefined, b: number | undefined): number | undefined =>
  a === undefined || b === undefined ? (a ?? b) : Math.min(a, b)
