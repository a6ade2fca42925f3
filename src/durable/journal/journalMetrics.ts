/**
 * Metrics of journals and of the runs in them.
 */
import { Context, Metric } from "effect"

/** Duration of journal transactions until they are on disk, in seconds. */
export const commitDuration = Metric.histogram("workflow.journal.commit.duration", {
  description: "Duration of journal transactions",
  attributes: { unit: "s" },
  boundaries: [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1]
})

/** Number of changes in a journal transaction. Changes that arrive together share one. */
export const commitSize = Metric.histogram("workflow.journal.commit.size", {
  description: "Number of changes in a journal transaction",
  boundaries: [1, 2, 4, 8, 16, 32, 64, 128, 256]
})

/** Durable runs, by workflow and status: open runs in the journal, and runs that this process has ended. */
export const durableRuns = Metric.gauge("workflow.durable_runs", { description: "Durable runs, by status" })

/** Durable runs that are due and that no process has taken yet, by workflow. */
export const backlogLength = Metric.gauge("workflow.backlog", {
  description: "Durable runs that are due and have no owner yet"
})

/** Time for which the first run of the backlog has been due, in seconds. */
export const backlogAge = Metric.gauge("workflow.backlog.age", {
  description: "Time for which the first run of the backlog has been due",
  attributes: { unit: "s" }
})

/** Number of operations that wait because the journal is not available, by workflow. Most are states that cannot continue. */
export const journalStalled = Metric.gauge("workflow.journal.stalled", {
  description: "Operations that wait because the journal is not available"
})

const noContext = Context.empty()

/** Records a transaction that began at a time of `performance.now()`. */
export const measureCommit = (began: number, size: number): void => {
  commitDuration.updateUnsafe((performance.now() - began) / 1000, noContext)
  commitSize.updateUnsafe(size, noContext)
}
