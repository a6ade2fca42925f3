/**
 * Finds the defects that a search runs into. An invariant rarely shows them: a handler that throws a `TypeError` blocks
 * its run, which then times out and is undone, so the ledger is right in the end.
 */
import { Cause, Effect, type Layer, Predicate } from "effect"
import { formatErrorLine, readProperty } from "../../core/base/formatErrorLine.ts"
import type { WorkflowParts } from "../../core/builder/Implementation.ts"
import { observerLayer } from "../../core/engine/telemetry/observers.ts"
import type { RunEvent } from "../../core/types/Event.ts"
import { intercept, watchFailures } from "../intercept.ts"
import { wrapSteps } from "../recordSteps.ts"
import type { ControlledEnvironment } from "./ControlledEnvironment.ts"

/** Causes may form a cycle. */
const maxCauseDepth = 8

export class Defects {
  /** The process that is being simulated. */
  environment: ControlledEnvironment | undefined
  /** Describes the first defect, because the search tries the simplest orders first. */
  found: string | undefined

  /** Watches the workflow's own functions, because no event reports the failure of a catch, or of `.on` and `.after`. */
  watch(parts: WorkflowParts): WorkflowParts {
    return wrapSteps(
      parts,
      (state) => (step) =>
        intercept(step, () =>
          watchFailures((cause) => {
            for (const defect of defectsOf(cause)) this.record(parts.definition.name, state, defect)
          })
        )
    )
  }

  /** Finds the defects that `watch` cannot see: those of child workflows, routes, and functions that compute a value. */
  readonly layer: Layer.Layer<never> = observerLayer(
    Effect.succeed((event: RunEvent) => {
      if (event._tag !== "AttemptFailed" && event._tag !== "BranchFailed") return
      // The engine has defects of its own, such as the timeout of a child. They all have a tag.
      for (const defect of defectsOf(event.cause))
        if (!Predicate.hasProperty(defect, "_tag")) this.record(event.workflow, event.state, defect)
    })
  )

  private record(workflow: string, state: string | undefined, defect: unknown): void {
    if (this.found !== undefined || this.isAnswer(defect)) return
    const place = state === undefined ? "a shared handler" : `state '${state}'`
    const story = this.environment!.story().map((events) => `\n  ${events}`)
    const steps = story.length === 0 ? "" : `\nThese events lead there:${story.join("")}`
    this.found = `The search has found a defect in ${place} of workflow '${workflow}': ${formatErrorLine(defect)}${steps}\nIf the test plans the defect, make it an answer of \`world.ask\``
  }

  /** A test may plan a defect, because `fetch` reports an outage with a `TypeError`. A handler may wrap it on the way. */
  private isAnswer(error: unknown, depth = 0): boolean {
    if (this.environment!.answeredErrors.has(error)) return true
    const cause = readProperty(error, "cause")
    return cause !== undefined && depth < maxCauseDepth && this.isAnswer(cause, depth + 1)
  }
}

const defectsOf = ({ reasons }: Cause.Cause<unknown>): ReadonlyArray<unknown> =>
  reasons.filter(Cause.isDieReason).map(({ defect }) => defect)
