/** Callees in memory within a durable run. */
import { Effect } from "effect"
import type { Machine, Run as AnyRun } from "../model.ts"
import type { Run } from "./Run.ts"

/** Returns the run that can repeat the steps of a run: the nearest one with a journal, or else the outermost caller. */
export const repeaterOf = (run: Run): Run => {
  // A call passes the run that makes it.
  const caller = run.settings?.callingRun as Run | undefined
  return run.journal !== undefined || caller === undefined ? run : repeaterOf(caller)
}

const warned = new WeakSet<Machine>()

/** Warns once for each workflow whose run may get steps to undo, if it lives in memory within a durable run; otherwise `undefined`. */
export const warnOfStepsInMemory = (run: AnyRun): Effect.Effect<void> | undefined => {
  const { journal, machine, workflow } = run
  // Every run of the engine is a `Run`.
  const caller = repeaterOf(run as Run)
  if (journal !== undefined || caller.journal === undefined || warned.has(machine)) return undefined
  warned.add(machine)
  return Effect.logWarning(
    `Durable workflow '${caller.workflow}' calls '${workflow}', which lives in memory and has steps to undo. The run dies if such steps outlast its state, and after a crash a compensation gets only the values that the journal could store: provide '${workflow}' by \`Durable.layer\`, or by the \`layer\` that \`open\` returns for it`
  )
}
