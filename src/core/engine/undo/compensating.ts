/** Call of one compensation, with its timeout, its retries and its log annotations. */
import { type Context, Effect } from "effect"
import { CompensationTimeout } from "../../base/Errors.ts"
import type { AnyEffect } from "../../graph/Spec.ts"
import { callUndo } from "../call/performing.ts"
import type { Retrying, Run, Undo, Undone } from "../model.ts"
import { invalidResult, isUsable } from "../result.ts"
import { annotateLogs } from "../watch/logAnnotations.ts"

export const compensating = (
  { compensation, state }: Undo,
  step: Pick<Undone, "branch" | "target" | "unfinished">,
  contextOf: () => object,
  run: Pick<Run, "id" | "machine" | "workflow">,
  retrying: Retrying = Effect.retry
): AnyEffect => {
  const once = Effect.suspend(() =>
    Effect.map(callUndo(compensation.undo, contextOf(), run, state), (value) => {
      if (!isUsable(value)) throw invalidResult(run.workflow, state, giverOf(step), value)
    })
  )
  const { retry, timeout } = compensation
  const timedOut = () => Effect.fail(new CompensationTimeout({ state, duration: timeout! }))
  const bounded = timeout === undefined ? once : Effect.timeoutOrElse(once, { duration: timeout, orElse: timedOut })
  const undone = Effect.scoped(retry === undefined ? bounded : retrying(bounded, retry))
  return Effect.updateContext(undone, (context: Context.Context<unknown>) =>
    annotateLogs(context, { id: run.id, workflow: run.workflow, state })
  )
}

const giverOf = ({ branch, target, unfinished }: Pick<Undone, "branch" | "target" | "unfinished">): string => {
  if (branch !== undefined) return `the compensation of branch '${branch}'`
  return unfinished ? "`unfinished`" : `the compensation of '${target}'`
}
