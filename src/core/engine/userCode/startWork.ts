/**
 * Cancelling a run interrupts its fiber, which stops everything that shares the fiber. A durable child is a separate
 * run, so nothing interrupts it until its parent gets round to it. It therefore asks before it starts any work.
 */
import { Effect } from "effect"
import type { AnyEffect } from "../../graph/HandlerSpec.ts"
import type { Visit } from "../visit/Visit.ts"
import { toEffect } from "./handlerResult.ts"

/** Calls `start` once the run may start work. Every call of a handler, a branch or a catch goes through here. */
export const startWork = <A>(visit: Visit, start: (visit: Visit) => A): A | AnyEffect => {
  visit.runtime.journal?.waits.onWorkStarted()
  const asking = visit.runtime.undoLog?.gate.beforeStart()
  return asking === undefined ? start(visit) : Effect.flatMap(asking, () => toEffect(start(visit)))
}
