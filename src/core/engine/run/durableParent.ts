/** Callees in memory within a durable run. */
import { Effect } from "effect"
import type { AnyEffect } from "../../graph/HandlerSpec.ts"
import { warnOfChild } from "../discouragedPatterns.ts"
import type { Run } from "../model.ts"
import { logWith, warnOnce } from "../warnOnce.ts"

/** Returns the run that can repeat the steps of a run: the nearest one with a journal, or else the outermost caller. */
export const repeaterOf = <R extends Run>(run: R): R => {
  // A call passes the run that makes it, and all runs are of one class.
  const caller = run.settings?.callingRun as R | undefined
  return run.journal !== undefined || caller === undefined ? run : repeaterOf(caller)
}

/** Returns the durable run within which a run lives in memory, if there is one. */
const durableCallerOf = (run: Run): Run | undefined => {
  const caller = repeaterOf(run)
  return run.journal === undefined && caller.journal !== undefined ? caller : undefined
}

/** Warns of a run that may get steps to undo, if it lives in memory within a durable run; otherwise `undefined`. */
export const warnOfStepsInMemory = (run: Run): Effect.Effect<void> | undefined => {
  const caller = durableCallerOf(run)
  return caller && warnOfChild(caller, run.workflow, "has steps to undo")
}

/** Warns of such a run at its start if it has compensations, or else when it reads a key. Other effects cannot be seen. */
export const warnOfEffectsInMemory = (run: Run): AnyEffect | undefined => {
  if (run.machine.hasCompensations) return warnOfStepsInMemory(run)
  const keys = run.settings?.calleeKeys
  const caller = keys && durableCallerOf(run)
  if (keys === undefined || caller === undefined) return undefined
  // An async function reads its key outside of any fiber.
  return Effect.map(Effect.context<never>(), (services) => {
    keys.onRead = () => logWith(services, warnOfChild(caller, run.workflow, "uses an idempotency key"))
  })
}

/** Warns of such a run when it emits an event with `keep: "all"`. */
export const warnOfNoStream = (run: Run, event: string): void => {
  const caller = durableCallerOf(run)
  if (caller === undefined) return
  const text = `Durable workflow '${caller.workflow}' calls '${run.workflow}' in state '${caller.state}'. That child lives in memory, so no stream has its event '${event}': emit it in the parent, or make the child durable and read its own stream`
  if (caller.services !== undefined) logWith(caller.services, warnOnce(caller.machine.specs, text))
}
