/**
 * Runs with `latest` that a newer run has overtaken while they waited for their start. Their input is outdated, so they begin with that of
 * the newer run. For example, a sync with the price 10 is planned for noon, and one with 12 is done at eleven: the first one gets 12.
 */
import { Effect, Result } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { Change, LoadedRun } from "../../journal/Journal.ts"
import { plannedStart } from "../../journal/runStatus.ts"
import { limitsOf, sameQueueFilter } from "../../journal/tagLimits.ts"
import type { WorkflowCode } from "../CompiledWorkflow.ts"
import { statusRecord } from "../execution/nextStatus.ts"
import type { Host } from "../WorkerHost.ts"

/** Whether a run with `latest` has its turn after it has waited for the time of its start. */
export const mayBeOvertaken = ({ graph }: WorkflowCode, run: LoadedRun): boolean =>
  run.isFirst &&
  run.status === "running" &&
  run.visit.seq === 0 &&
  plannedStart(run) !== undefined &&
  limitsOf(graph.tags)?.keepsOrder === true

/** Returns the change that restarts a run with the input of the newest run that has overtaken it; `undefined` if there is none. */
export const catchUp = (
  host: Pick<Host, "code" | "journal" | "now">,
  run: LoadedRun
): Effect.Effect<Omit<Change, "run" | "seq"> | undefined, JournalUnavailable> => {
  const { graph, migrations } = host.code
  const filter = sameQueueFilter(limitsOf(graph.tags)!, run)
  return Effect.map(host.journal.list({ ...filter, statuses: ["done"] }, undefined, 1, true), ([newest]) => {
    if (newest === undefined || newest.key < run.key || newest.queue !== run.queue) return undefined
    // The newer run may be of a version that this process cannot read.
    const input = Result.getOrUndefined(
      Result.try(() => migrations.migrateInputAndStore({ ...newest, cells: {} }).input)
    )
    if (input === undefined) return undefined
    const at = host.now()
    const next = { place: graph.start, payload: input, at, version: graph.version }
    return { input, next, standing: statusRecord("running", at, { wakeAt: at }) }
  })
}
