import { type Context, Effect } from "effect"

const subjects = /* @__PURE__ */ new WeakMap<object, Set<string>>()

/**
 * Returns the Effect that logs a warning; `undefined` if `owner` has had one about this subject. To warn once for a workflow, pass
 * `machine.specs`: each worker, and each call of `work`, has its own `Machine`.
 */
export const warnOnce = (owner: object, subject: string, text: string = subject): Effect.Effect<void> | undefined => {
  const known = subjects.get(owner) ?? new Set()
  if (known.has(subject)) return undefined
  subjects.set(owner, known.add(subject))
  return Effect.logWarning(text)
}

/** Logs such a warning from outside of a fiber. `services` have the logger. */
export const logWith = (services: Context.Context<never>, warning: Effect.Effect<void> | undefined): void => {
  if (warning !== undefined) Effect.runForkWith(services)(warning)
}
