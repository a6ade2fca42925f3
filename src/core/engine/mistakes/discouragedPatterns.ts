/**
 * Warnings for three patterns that still work but will get no new features. Each warning is logged once per state, and
 * names the recommended alternative.
 */
import { type Context, Effect, Predicate } from "effect"
import { discouragedPatternAdvice } from "../../graph/discouragedPatternAdvice.ts"
import { logWith, warnOnce } from "../logging/warnOnce.ts"
import type { Label } from "../model/work.ts"
import type { Named } from "../names/idempotencyKeys.ts"
import type { Run, Visit } from "../visit/Visit.ts"

const warningNames = { items: "items-unnamed", child: "child-in-memory", guard: "guard-repeats" } as const

const warnOncePerState = (
  pattern: keyof typeof discouragedPatternAdvice,
  run: Run,
  description: string
): Effect.Effect<void> | undefined =>
  warnOnce(
    run.machine.specs,
    warningNames[pattern],
    run,
    `${description}. ${discouragedPatternAdvice[pattern]}`,
    run.state
  )

/** Warns if a durable `forEach` has an object item with no name, or with the same name as an earlier item. */
export const warnIfItemPoorlyNamed = (
  run: Run,
  { item, name }: Label,
  named: Named,
  services: Context.Context<never>
): void => {
  if (!Predicate.isObjectKeyword(item)) return
  const isRepeated = name !== undefined && named.name !== name && /~\d+$/.test(named.name)
  if (name !== undefined && !isRepeated) return
  const description = `The forEach of state '${run.state}' in durable workflow '${run.workflow}' has objects ${isRepeated ? "with the same `name`" : "without a `name`"}`
  logWith(services, warnOncePerState("items", run, description))
}

/**
 * Warns that a durable run calls an in-memory child that has side effects. Returns `undefined` if this state has
 * already warned.
 */
export const warnAboutInMemoryChild = (parent: Run, child: string, effect: string): Effect.Effect<void> | undefined =>
  warnOncePerState(
    "child",
    parent,
    `Durable workflow '${parent.workflow}' calls '${child}', which lives in memory and ${effect}, in state '${parent.state}'`
  )

/**
 * Warns that a `.guard` policy has started a handler more than once. This is a problem if the handler has
 * compensations, or if its attempts cannot run concurrently.
 */
export const warnAboutRepeatingGuard = ({ runtime: run }: Visit, problem: string): Effect.Effect<void> =>
  Effect.suspend(
    () =>
      warnOncePerState(
        "guard",
        run,
        `A guard of state '${run.state}' in workflow '${run.workflow}' starts work again that ${problem}`
      ) ?? Effect.void
  )
