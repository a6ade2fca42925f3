/**
 * Gives the attempts of an activity and its undo one input. If `.with` were called for each of them, a deploy or a clock
 * could make the undo refund another amount than the work had charged.
 */
import { deepCopy } from "../../base/deepCopy.ts"
import type { AnyFunction } from "../../types/Result.ts"
import type { ActivityInput } from "../model/work.ts"
import type { Named } from "../names/idempotencyKeys.ts"
import type { Visit } from "../visit/Visit.ts"
import { withInput } from "./contexts.ts"
import { findRun } from "./findRun.ts"

/** The context property through which an activity's work and undo receive their `ActivityInput`. */
export const activityInputKey = "~sluice/input"

/** Calls the `.with` function of an activity that has an undo, unless the journal has its result. */
export const prepareActivityInput = (visit: Visit, named: Named, compute: AnyFunction): ActivityInput => {
  const { payload, runtime: run } = visit
  if (run.journal !== undefined) return run.journal.parts.activityInputOf(named, compute)
  // The cast is sound because this is the context that the type of `.with` promises.
  const input = compute(withInput(run, { payload, run: { id: run.id } }) as never)
  return { read: () => input }
}

/**
 * Returns the input for a call of an activity's work or undo. An activity without an undo has no `ActivityInput`, and
 * neither has a step that 0.12.0 stored, so the input is then computed from `context`.
 */
export const readActivityInput = (
  context: { readonly store: object },
  compute: (context: object) => unknown
): unknown => {
  const prepared: ActivityInput | undefined = Reflect.get(context, activityInputKey)
  if (prepared !== undefined) return prepared.read()
  // In a durable run, what the work does to its input must not reach a retry, which a restart would not show it to.
  return findRun(context)?.journal === undefined ? compute(context) : deepCopy(compute(context))
}
