/** Helpers for any workflow. The compiler cannot resolve a condition on `D` here, so a new one may break them. */
import { Effect, type Schema } from "effect"
import type { RunTimeout, Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import type * as Durable from "sluice/durable"
import { type Runs, toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import type { CrashReport, Exit, SoundnessProblem, State, StateName, TargetName, Task } from "sluice/types"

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

export const withRetries = <
  D extends Workflow.AnyDefinition,
  N extends StateName<D>,
  Taken extends TargetName<D, N>,
  E,
  R
>(
  task: Task<D, N, Taken, E, R>
) =>
  task
    .catch(({ error }) => Effect.fail(error))
    .timeout("1 second")
    .retry({ times: 3 })

export const withoutFailures = <
  D extends Workflow.AnyDefinition,
  N extends StateName<D>,
  Taken extends TargetName<D, N>,
  E,
  R
>(
  task: Task<D, N, Taken, E, R>
): Task<D, N, Taken, never, R> => task.orDie()

export const runAll = <D extends Workflow.AnyDefinition, E, R>(
  workflow: Workflow.Workflow<D, E, R>,
  inputs: ReadonlyArray<Workflow.Input<D>>
): Effect.Effect<ReadonlyArray<Workflow.Outcome<D>>, E, R> => Effect.forEach(inputs, (input) => workflow.run(input))

export const runToPromise = <D extends Workflow.AnyDefinition, E>(
  workflow: Workflow.Workflow<D, E, never>,
  input: Workflow.Input<D>
): Promise<Workflow.Outcome<D>> => toPromise(workflow.run(input))

export const draw = <D extends Workflow.AnyDefinition, E, R>(workflow: Workflow.Workflow<D, E, R>): string =>
  Diagram.mermaid(workflow)

export const statusOf = <D extends Workflow.AnyDefinition>(run: Durable.Run<D>) => run.status

export const waitForAll = <D extends Workflow.AnyDefinition>(
  runs: Runs<D>,
  ids: ReadonlyArray<string>
): Promise<ReadonlyArray<Workflow.Outcome<D>>> => Promise.all(ids.map((id) => runs.wait(id)))

export const withoutCrashes = <D extends Workflow.AnyDefinition, Effects>({
  effects,
  replies,
  run
}: CrashReport<D, Effects>): CrashReport<D, Effects> => ({ run, effects, replies, crashes: [] })

export type ProblemOf<Name extends string> = SoundnessProblem<
  Name,
  "Done",
  State<Name, Schema.Int, "Done"> | Exit<"Done", Schema.Void>,
  never,
  Name
>

export const amountOf = <D extends Workflow.AnyDefinition>(
  context: Workflow.Context<D, "Charge"> | Workflow.Context<D, "Refund">,
  charged: (context: Workflow.Context<D, "Charge">) => number,
  refunded: (context: Workflow.Context<D, "Refund">) => number
): number => {
  switch (context.state) {
    case "Charge":
      return charged(context)
    case "Refund":
      return -refunded(context)
    default:
      return context satisfies never
  }
}
