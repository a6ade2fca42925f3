/** Three forms that keep working, but get no further features. Each state that has one logs a warning, which names the better form. */
import { type Context, Effect, Predicate } from "effect"
import { discouragedPatternAdvice } from "../graph/discouragedPatternAdvice.ts"
import type { Named } from "./idempotency/idempotencyKeys.ts"
import type { Label, Run, Visit } from "./model.ts"
import { logWith, warnOnce } from "./warnOnce.ts"

/** Returns the warning of a form in the present state of a run; `undefined` if that state has logged it. */
const warningOf = (
  form: keyof typeof discouragedPatternAdvice,
  run: Run,
  what: string
): Effect.Effect<void> | undefined =>
  warnOnce(run.machine.specs, `${form} ${run.state}`, `${what}. ${discouragedPatternAdvice[form]}`)

/** Warns if an item of a durable run is an object without a name, or with the name of an earlier item. */
export const checkItem = (run: Run, { item, name }: Label, named: Named, services: Context.Context<never>): void => {
  if (!Predicate.isObjectKeyword(item)) return
  const isRepeated = name !== undefined && named.name !== name && /~\d+$/.test(named.name)
  if (name !== undefined && !isRepeated) return
  const what = `The forEach of state '${run.state}' in durable workflow '${run.workflow}' has objects ${isRepeated ? "with the same `name`" : "without a `name`"}`
  logWith(services, warningOf("items", run, what))
}

/** Warns that a durable run has a child in memory with effects; `undefined` if its state has logged that. */
export const warnOfChild = (parent: Run, child: string, effect: string): Effect.Effect<void> | undefined =>
  warningOf(
    "child",
    parent,
    `Durable workflow '${parent.workflow}' calls '${child}', which lives in memory and ${effect}, in state '${parent.state}'`
  )

/** Warns that a guard starts work again that has compensations, or whose starts have to take turns. */
export const warnOfGuard = ({ runtime: run }: Visit, work: string): Effect.Effect<void> =>
  Effect.suspend(
    () =>
      warningOf(
        "guard",
        run,
        `A guard of state '${run.state}' in workflow '${run.workflow}' starts work again that ${work}`
      ) ?? Effect.void
  )
