/**
 * Implements the tag option `latest` for delayed runs. If a newer run finishes first, the delayed run's input is out of
 * date, so it takes the newer run's input. For example, a price sync with the value 10 is scheduled for noon, and one
 * with the value 12 finishes at eleven. The noon run then also uses 12.
 */
import { Effect, Result } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { Change, LoadedRun } from "../../journal/Journal.ts"
import { plannedStart } from "../../journal/runStatus.ts"
import { limitsOf, sameQueueFilter } from "../../journal/tagLimits.ts"
import type { CompiledWorkflow } from "../host/CompiledWorkflow.ts"
import type { WorkerHost } from "../host/WorkerHost.ts"
import { statusRecord } from "../owned/nextStatus.ts"

/**
 * Whether this run may have to take over a newer run's input. Only applies to delayed runs with the tag option
 * `latest`.
 */
export const mayBeSuperseded = ({ graph }: CompiledWorkflow, run: LoadedRun): boolean =>
  run.isFirst &&
  run.status === "running" &&
  run.visit.seq === 0 &&
  plannedStart(run) !== undefined &&
  limitsOf(graph.tags)?.keepsOrder === true

export const adoptNewestInput = (
  host: Pick<WorkerHost, "code" | "journal" | "now">,
  run: LoadedRun
): Effect.Effect<Omit<Change, "run" | "seq"> | undefined, JournalUnavailable> => {
  const { graph, migrations } = host.code
  const filter = sameQueueFilter(limitsOf(graph.tags)!, run)
  return Effect.map(host.journal.list({ ...filter, statuses: ["done"] }, undefined, 1, true), ([newest]) => {
    if (newest === undefined || newest.key < run.key || newest.queue !== run.queue) return undefined
    // Ignore a newer run whose version this process cannot decode.
    const input = Result.getOrUndefined(Result.try(() => migrations.migrateInput({ ...newest, cells: {} })))
    if (input === undefined) return undefined
    const at = host.now()
    const next = { place: graph.start, payload: input, at, version: graph.version }
    return { input, next, standing: statusRecord("running", at, { wakeAt: at }) }
  })
}
