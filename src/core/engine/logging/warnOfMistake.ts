import { Context, Fiber } from "effect"
import { logWith, warnOnce } from "./warnOnce.ts"

/**
 * Logs a mistake once for its `owner`, from synchronous code. It uses the logger of the fiber that is running, or
 * Effect's default logger outside a fiber.
 */
export const warnOfMistake = (owner: object, message: string): void =>
  logWith(Fiber.getCurrent()?.context ?? Context.empty(), warnOnce(owner, "workflow-mistake", undefined, message))
