/** Metrics of runs. */
import { Metric } from "effect"

const counter = (name: string, description: string) => Metric.counter(name, { description, incremental: true })

/**
 * Counts ended runs, by workflow and status: `completed`, `failed`, `died` or `interrupted`. A completed run is also
 * labelled with its exit state, and a run that failed or died with its error type. If a run's rollback fails, the run
 * always counts as failed with `CompensationFailed`.
 */
export const runs = counter("workflow.runs", "Ended runs")

export const activeRuns = Metric.gauge("workflow.active_runs", { description: "Runs in progress" })

/** The seconds from when a run enters a state until its handler chooses a transition, by workflow and state. */
export const stateDuration = Metric.histogram("workflow.state.duration", {
  description: "Duration of the steps in a state",
  attributes: { unit: "s" },
  boundaries: [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 60, 600, 3600, 86_400]
})

export const attempts = counter("workflow.attempts", "Attempts of states")

/** Retries of a state's work, by workflow and state. */
export const retries = counter("workflow.retries", "Retries of a state's work")

/**
 * Ended branches, by workflow, state, branch and status (`succeeded`, `failed`, `interrupted`). The items of a forEach
 * have no branch label, so they are counted together.
 */
export const branches = counter("workflow.branches", "Ended branches")

/** Retries of individual branches, by workflow, state and branch. The items of a forEach have no branch label. */
export const branchRetries = counter("workflow.branch.retries", "Retries of single branches")

/** Durable runs that continued after their process had died, by workflow. */
export const recoveries = counter("workflow.recoveries", "Durable runs that continued after their process had crashed")

/**
 * Counts how often the results of parallel branches were joined, by workflow, state, join rule (`strategy`) and status
 * (`proceeded`, `failed`).
 */
export const joins = counter("workflow.joins", "Joins that proceeded or failed")

/** Ended compensations, by workflow, state and status (`completed`, `failed`). */
export const compensations = counter("workflow.compensations", "Ended compensations")
