import { type Context, Effect } from "effect"
import { logWarning, type WarnedRun } from "./logWarning.ts"
import type { WarningName } from "./WarningName.ts"

const warnedSubjects = /* @__PURE__ */ new WeakMap<object, Set<string>>()

/**
 * Returns an Effect that logs a warning, or `undefined` if `owner` has already warned about this subject. To warn once
 * per workflow, pass `machine.specs` as `owner`. Do not pass `machine`, because each worker compiles its own.
 */
export const warnOnce = (
  owner: object,
  name: WarningName,
  run: WarnedRun | undefined,
  message: string,
  subject: string = message
): Effect.Effect<void> | undefined => {
  const subjects = warnedSubjects.get(owner) ?? new Set()
  const key = `${name} ${subject}`
  if (subjects.has(key)) return undefined
  warnedSubjects.set(owner, subjects.add(key))
  return logWarning(name, run, message)
}

/** Logs a warning from code that runs outside any fiber, using the logger in `services`. */
export const logWith = (services: Context.Context<never>, warning: Effect.Effect<void> | undefined): void => {
  if (warning !== undefined) Effect.runForkWith(services)(warning)
}
