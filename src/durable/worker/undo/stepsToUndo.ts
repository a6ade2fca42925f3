/** Reads from the journal which steps and called runs a rollback has to undo. */

import { Effect } from "effect"
import type { CompletedStep } from "../../../core/engine/model.ts"
import { durableChildCallOf } from "../../encoding/childSteps.ts"
import type { Step } from "../../journal/Journal.ts"
import { workflowOf } from "../../records/parts.ts"
import { loadMissingMigrationCheck } from "../../versions/deletedMigrations.ts"
import type { ExecutionCore } from "../execution/ExecutionCore.ts"
import type { Host } from "../WorkerHost.ts"

/** Largest number of steps that are read at once. */
const page = 256

/** Reads the completed steps of a run that a rollback has to undo, in order of completion. */
export const stepsToUndo = ({ host, key, run }: ExecutionCore): Effect.Effect<ReadonlyArray<CompletedStep>> => {
  const { journal } = host
  const { graph, parts } = host.code
  return Effect.gen(function* () {
    const unconverted = yield* host.waitFor(loadMissingMigrationCheck(journal, graph, host.options.migrations))
    const read = (part: Step) =>
      unconverted !== undefined || parts.needsVisit(part)
        ? Effect.map(host.waitFor(journal.visits(key, part.seq, 1)), ([visit]) =>
            parts.read(part, visit, run, unconverted?.(part, visit))
          )
        : Effect.succeed(parts.read(part, undefined, run))
    const steps: Array<CompletedStep> = []
    for (let last: Step | undefined, rest = true; rest; ) {
      const found: ReadonlyArray<Step> = yield* host.waitFor(journal.toUndo(key, last, page))
      for (const part of found) steps.push(yield* read(part))
      last = found.at(-1)
      rest = found.length === page
    }
    return steps.reverse()
  })
}

/** Terminates the runs that a run has called. With `keepsRollbacks`, those that are undoing their steps continue. */
export const terminateCallees = (host: Host, key: number, keepsRollbacks = false): Effect.Effect<void> => {
  const { journal } = host
  const { parts } = host.code
  const all = Effect.gen(function* () {
    const steps = yield* host.waitFor(journal.toUndo(key, undefined, Number.MAX_SAFE_INTEGER))
    for (const step of steps.flatMap(durableChildCallOf)) {
      const callee = keepsRollbacks ? yield* host.waitFor(journal.find(workflowOf(step), step.name, true)) : undefined
      if (callee?.status !== "undoing") yield* parts.childControlFor(step).terminate(step.name)
    }
  })
  // The context of the Layer has the services that callees need.
  return all as Effect.Effect<void>
}
