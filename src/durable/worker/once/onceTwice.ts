/**
 * Two functions of `once` under one idempotency key. The second finds the record of the first, and is not called. That is no error: a
 * handler that repeats a part of itself may make the same function anew.
 */
import { Effect } from "effect"
import type { Run } from "../../../core/engine/run/Run.ts"

interface Use {
  readonly key: string
  readonly work: object
  readonly context: object
}

const last = new WeakMap<Run, Use>()

/** Notes a function that has its result. Warns if that is the result of another function. */
export const warnOfSecond = (run: Run, use: Use): Effect.Effect<void> => {
  const { context, key, work } = use
  const first = last.get(run)
  last.set(run, use)
  const isOther =
    first?.key === key && first.work !== work && (first.context === context || String(first.work) !== String(work))
  return isOther
    ? Effect.logWarning(
        `Run '${run.id}' of workflow '${run.workflow}' has not written the SQL of a \`Durable.once\`: another \`once\` has committed under its key '${key}', and gives the result. If both have to write, put their SQL into one \`once\`, or into two states`
      )
    : Effect.void
}
