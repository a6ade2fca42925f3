/** Deprecated exports of `sluice/metrics`. */
export {
  /** @deprecated Write `Metric.snapshot`, which has `"workflow.active_runs"`. */
  activeRuns,
  /** @deprecated Write `Metric.snapshot`, which has `"workflow.attempts"`. */
  attempts,
  /** @deprecated Write `Metric.snapshot`, which has `"workflow.branches"`. */
  branches,
  /** @deprecated Write `Metric.snapshot`, which has `"workflow.branch.retries"`. */
  branchRetries,
  /** @deprecated Write `Metric.snapshot`, which has `"workflow.compensations"`. */
  compensations,
  /** @deprecated Write `Metric.snapshot`, which has `"workflow.joins"`. */
  joins,
  /** @deprecated Write `Metric.snapshot`, which has `"workflow.recoveries"`. */
  recoveries,
  /** @deprecated Write `Metric.snapshot`, which has `"workflow.retries"`. */
  retries,
  /** @deprecated Write `Metric.snapshot`, which has `"workflow.runs"`. */
  runs,
  /** @deprecated Write `Metric.snapshot`, which has `"workflow.state.duration"`. */
  stateDuration
} from "./runMetrics.ts"
