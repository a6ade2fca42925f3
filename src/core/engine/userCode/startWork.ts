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
  const asking = visit.runtime.undoLog?.gate.beforeStart()
  return asking === undefined ? startNow(visit, start) : Effect.flatMap(asking, () => toEffect(startNow(visit, start)))
}

const startNow = <A>(visit: Visit, start: (visit: Visit) => A): A => {
  visit.runtime.journal?.waits.onWorkStarted()
  return start(visit)
}
