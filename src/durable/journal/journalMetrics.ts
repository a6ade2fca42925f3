import { Context, Metric } from "effect"

export const commitDuration = Metric.histogram("workflow.journal.commit.duration", {
  description: "Duration of journal transactions",
  attributes: { unit: "s" },
  boundaries: [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1]
})

/** The number of changes in a journal transaction. Changes that arrive together share a transaction. */
export const commitSize = Metric.histogram("workflow.journal.commit.size", {
  description: "Number of changes in a journal transaction",
  boundaries: [1, 2, 4, 8, 16, 32, 64, 128, 256]
})

/**
 * The number of durable runs by workflow and status. It counts all open runs in the journal, but only those ended runs
 * that this process executed.
 */
export const durableRuns = Metric.gauge("workflow.durable_runs", { description: "Durable runs, by status" })

export const backlogLength = Metric.gauge("workflow.backlog", {
  description: "Durable runs that are due and have no owner yet"
})

/** How long the oldest unclaimed run has been due, in seconds. */
export const backlogAge = Metric.gauge("workflow.backlog.age", {
  description: "How long the oldest run in the backlog has been due",
  attributes: { unit: "s" }
})

/**
 * The number of operations waiting for an unavailable journal, by workflow. Most of them are runs that cannot save
 * their progress.
 */
export const journalStalled = Metric.gauge("workflow.journal.stalled", {
  description: "Operations that wait because the journal is not available"
})

const noContext = Context.empty()

/** Records the duration and size of a transaction. `startedAt` is a `performance.now()` timestamp. */
export const measureCommit = (startedAt: number, changeCount: number): void => {
  commitDuration.updateUnsafe((performance.now() - startedAt) / 1000, noContext)
  commitSize.updateUnsafe(changeCount, noContext)
}
