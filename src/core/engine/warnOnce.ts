import { type Cause, type Context, Effect } from "effect"

const warnedSubjects = /* @__PURE__ */ new WeakMap<object, Set<string>>()

/**
 * Returns an Effect that logs a warning, or `undefined` if `owner` has already warned about this subject. To warn once
 * per workflow, pass `machine.specs` as `owner`. Do not pass `machine`, because each worker compiles its own.
 */
export const warnOnce = (
  owner: object,
  subject: string,
  message: string = subject,
  cause?: Cause.Cause<unknown>
): Effect.Effect<void> | undefined => {
  const subjects = warnedSubjects.get(owner) ?? new Set()
  if (subjects.has(subject)) return undefined
  warnedSubjects.set(owner, subjects.add(subject))
  return cause === undefined ? Effect.logWarning(message) : Effect.logWarning(message, cause)
}

/** Logs a warning from code that runs outside any fiber, using the logger in `services`. */
export const logWith = (services: Context.Context<never>, warning: Effect.Effect<void> | undefined): void => {
  if (warning !== undefined) Effect.runForkWith(services)(warning)
}
