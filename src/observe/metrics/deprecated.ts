/** Deprecated exports of `sluice/metrics`. */
export {
  /** @deprecated Write `Metric.snapshot`, and look up `"workflow.active_runs"` in the result. */
  activeRuns,
  /** @deprecated Write `Metric.snapshot`, and look up `"workflow.attempts"` in the result. */
  attempts,
  /** @deprecated Write `Metric.snapshot`, and look up `"workflow.branches"` in the result. */
  branches,
  /** @deprecated Write `Metric.snapshot`, and look up `"workflow.branch.retries"` in the result. */
  branchRetries,
  /** @deprecated Write `Metric.snapshot`, and look up `"workflow.compensations"` in the result. */
  compensations,
  /** @deprecated Write `Metric.snapshot`, and look up `"workflow.joins"` in the result. */
  joins,
  /** @deprecated Write `Metric.snapshot`, and look up `"workflow.recoveries"` in the result. */
  recoveries,
  /** @deprecated Write `Metric.snapshot`, and look up `"workflow.retries"` in the result. */
  retries,
  /** @deprecated Write `Metric.snapshot`, and look up `"workflow.runs"` in the result. */
  runs,
  /** @deprecated Write `Metric.snapshot`, and look up `"workflow.state.duration"` in the result. */
  stateDuration
} from "./runMetrics.ts"
