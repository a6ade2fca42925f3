/**
 * Warns when a run of `Workflow.durable` fails in memory. Such a test shows a refund or the parent's `.catch`, but in
 * production the run would be blocked and keep the money.
 *
 * The warning must never be false, so a failure gets none if production might treat it in any other way.
 */
import { Cause, Exit, Function } from "effect"
import { CompensationFailed, InvalidPayload, RunCancelled, RunTimeout } from "../core/base/Errors.ts"
import type { WarningName } from "../core/engine/logging/WarningName.ts"
import type { Graph } from "../core/graph/Graph.ts"
import type { Caller, RunEvent, RunFinished, RunStarted } from "../core/types/Event.ts"
import { NotDurable } from "../durable/journal/durableErrors.ts"
import { limitsOf } from "../durable/journal/tagLimits.ts"
import { isStubName } from "./stubLayer.ts"
import type { Warning } from "./warnings.ts"

/** The states of each workflow that have had their warning. A property test would otherwise repeat it for every run. */
const reportedStates = Function.memoize((_definition: Graph): Set<string> => new Set())

/** After one of these warnings, a failure may occur only in the test. */
const faultsOfTest: ReadonlySet<WarningName> = new Set(["test-fields-dropped", "test-patience", "test-stub-assertion"])

const keyOf = ({ runId, workflow }: Omit<Caller, "state">): string => JSON.stringify([workflow, runId])

export class BlockPredictor {
  /**
   * The runs that have so far done what they would do in production, each with its parent. Once a run has failed where
   * production would not, its ancestors and all later runs are on a path that production never takes.
   */
  private readonly faithfulRuns = new Map<string, Caller | undefined>()
  private hasDiverged = false
  /** The runs that a tag's limit might have delayed in production, and their children. That delay may prevent a failure. */
  private readonly earlyRuns = new Set<string>()
  private readonly countsOf = Function.memoize((_definition: Graph) => ({ open: 0, started: 0 }))
  private readonly blocks: Array<{ readonly graph: Graph; readonly state: string }> = []

  record(event: RunEvent, graph: Graph): void {
    if (event._tag === "RunStarted") this.onStarted(event, graph)
    if (event._tag === "RunFinished") this.onFinished(event, graph)
  }

  /**
   * Returns the warnings that no test has logged yet. `others` are the test's other warnings, and `storedWorkflows` are
   * those that had a journal in the test.
   */
  takeWarnings(others: ReadonlyArray<Warning>, storedWorkflows?: ReadonlySet<string>): ReadonlyArray<Warning> {
    if (others.some(({ name }) => faultsOfTest.has(name))) return []
    return this.blocks.flatMap(({ graph, state }): ReadonlyArray<Warning> => {
      if (storedWorkflows?.has(graph.name) || reportedStates(graph).has(state)) return []
      reportedStates(graph).add(state)
      const message = `State '${state}' of workflow '${graph.name}' has failed in memory. After such a failure in production, the run would be blocked: nothing would be undone, and a parent would not get the error. Use \`Testing.runDurable\`, with \`process: Durable.layer(child)\` for a child`
      return [{ name: "test-would-block", message }]
    })
  }

  private onStarted(start: RunStarted, graph: Graph): void {
    const counts = this.countsOf(graph)
    const limits = limitsOf(graph.tags)
    counts.open++
    counts.started++
    if (this.hasDiverged) return
    this.faithfulRuns.set(keyOf(start), start.caller)
    const exceedsLimit =
      counts.open > (limits?.concurrency ?? Infinity) || counts.started > (limits?.rate?.limit ?? Infinity)
    if (exceedsLimit || (start.caller !== undefined && this.earlyRuns.has(keyOf(start.caller))))
      this.earlyRuns.add(keyOf(start))
  }

  private onFinished(end: RunFinished, graph: Graph): void {
    const isAtExit = graph.places.some(({ kind, name }) => kind === "exit" && name === end.state)
    // A run fails at an exit if its rollback fails, or if its parent undoes it after it has ended.
    if (isAtExit && Exit.isFailure(end.exit)) return
    this.countsOf(graph).open--
    if (!this.faithfulRuns.has(keyOf(end))) return
    const outcome = outcomeInProduction(end, graph)
    if (outcome === "same") return
    if (outcome === "blocked" && !this.earlyRuns.has(keyOf(end))) this.blocks.push({ graph, state: end.state })
    this.diverge(end)
  }

  private diverge(run: Omit<Caller, "state">): void {
    const parent = this.faithfulRuns.get(keyOf(run))
    this.hasDiverged = true
    this.faithfulRuns.delete(keyOf(run))
    if (parent !== undefined) this.diverge(parent)
  }
}

const outcomeInProduction = (end: RunFinished, graph: Graph): "same" | "blocked" | "different" => {
  const { exit, workflow } = end
  if (Exit.isSuccess(exit) || Cause.hasInterrupts(exit.cause)) return "same"
  const cause = causeOfRollback(exit.cause, end)
  if (cause.reasons.length === 0 || Cause.hasInterrupts(cause)) return "same"
  const error = Cause.squash(cause)
  if (error instanceof NotDurable || isRefusedInProduction(error)) return "different"
  // A stub of a child fails with these errors to simulate a child that has ended.
  const isOwnEnd =
    (error instanceof RunTimeout || error instanceof RunCancelled) &&
    (error.workflow === workflow || isStubName(workflow))
  return graph.durable === undefined || isOwnEnd || error instanceof CompensationFailed ? "same" : "blocked"
}

/** Production blocks a run before any rollback, so it does not matter whether the rollback in memory has failed too. */
const causeOfRollback = (cause: Cause.Cause<unknown>, { runId, workflow }: RunFinished): Cause.Cause<unknown> => {
  const error = Cause.squash(cause)
  const isOwn = error instanceof CompensationFailed && error.workflow === workflow && error.runId === runId
  return isOwn ? error.cause : cause
}

/** Production refuses an invalid input or signal before it reaches the run. */
const isRefusedInProduction = (error: unknown): boolean =>
  error instanceof InvalidPayload &&
  (error.what.startsWith("the signal ") || error.what === `the payload of '${error.state}'`)
