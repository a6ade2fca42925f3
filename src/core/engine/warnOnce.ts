import { type Context, Effect } from "effect"
import type { Machine } from "./model.ts"

/** Logged warnings, by the handlers of their workflow. Each worker, and each call of `work`, has its own `Machine`. */
const logged = new WeakMap<Machine["specs"], Set<string>>()

/** Logs a warning from outside of a fiber, unless the workflow has logged it. `services` have the logger. */
export const warnOnce = ({ specs }: Machine, services: Context.Context<never> | undefined, text: string): void => {
  const texts = logged.get(specs) ?? new Set()
  if (services === undefined || texts.has(text)) return
  logged.set(specs, texts.add(text))
  Effect.runForkWith(services)(Effect.logWarning(text))
}
