/** Metrics of runs. */
import { Metric } from "effect"

const counter = (name: string, description: string) => Metric.counter(name, { description, incremental: true })

/**
 * Ended runs, by workflow and status. The status is `completed` with the exit, `failed` or `died` with the type of the error, or
 * `interrupted`. A run that could not be undone has failed with `CompensationFailed`, whatever ended it first.
 */
export const runs = counter("workflow.runs", "Ended runs")

export const activeRuns = Metric.gauge("workflow.active_runs", { description: "Runs in progress" })

/** Duration of visits up to the choice of a transition, in seconds, by workflow and state. */
export const stateDuration = Metric.histogram("workflow.state.duration", {
  description: "Duration of the steps in a state",
  attributes: { unit: "s" },
  boundaries: [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 60, 600, 3600, 86_400]
})

export const attempts = counter("workflow.attempts", "Attempts of states")

/** Attempts that a retry has made, by workflow and state. */
export const retries = counter("workflow.retries", "Attempts by a retry")

/**
 * Ended branches, by workflow, state, branch and status (`succeeded`, `failed`, `interrupted`). Items have no label for the branch, so
 * they count together.
 */
export const branches = counter("workflow.branches", "Ended branches")

/** Attempts by the retry of a single branch, by workflow, state and branch. Items have no label for the branch. */
export const branchRetries = counter("workflow.branch.retries", "Retries of single branches")

/** Durable runs that continued after their process had died, by workflow. */
export const recoveries = counter("workflow.recoveries", "Durable runs that continued after their process had crashed")

/** Decided joins, by workflow, state, join rule (`strategy`) and status (`proceeded`, `failed`). */
export const joins = counter("workflow.joins", "Decided joins")

/** Ended compensations, by workflow, state and status (`completed`, `failed`). */
export const compensations = counter("workflow.compensations", "Ended compensations")
