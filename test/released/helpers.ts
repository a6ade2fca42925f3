/** Helpers for any workflow. The compiler cannot resolve a condition on `D` here, so a new one may break them. */
import { Effect } from "effect"
import type { RunTimeout, Workflow } from "sluice"
import * as Testing from "sluice/testing"
import type { StateName, TargetName, Task } from "sluice/types"

export const checkReport = <D extends Workflow.AnyDefinition, E, R>(
  workflow: Workflow.Workflow<D, E, R>,
  input: Workflow.Input<D>,
  check: (report: Testing.Report<D, E>) => void
): Effect.Effect<void, never, unknown> => Effect.map(Testing.run(workflow, input), check)

export const reportWithTimeout = <D extends Workflow.AnyDefinition, E>(
  workflow: Workflow.Workflow<D, E, never>,
  input: Workflow.Input<D>
): Effect.Effect<Testing.Report<D, E | RunTimeout>, never, unknown> => Testing.run(workflow, input)

export const harden = <D extends Workflow.AnyDefinition, N extends StateName<D>, Taken extends TargetName<D, N>, E>(
  task: Task<D, N, Taken, E, never>,
  isTraced: boolean
) => {
  let handler = task.catch(({ error }) => Effect.die(error))
  if (isTraced) handler = handler.guard((work) => Effect.annotateLogs(work, "traced", true))
  return handler
}

export const runInferred = <D extends Workflow.AnyDefinition, E, R>(
  workflow: Workflow.Workflow<D, E, R>,
  input: Workflow.Input<D>
) => Testing.run(workflow, input)
