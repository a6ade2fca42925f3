/**
 * The one function through which Sluice logs. Messages and errors often quote a customer's text, such as a run's id. If
 * that text were logged as it is, a line break could forge a log entry, and an escape sequence would reach the terminal.
 * Errors can also hold secrets, such as the request that an HTTP client attaches.
 */
import { type Cause, Effect, type LogLevel } from "effect"
import { escapeForLog } from "./escapeControlChars.ts"
import { toLoggableCause } from "./formatError.ts"

/** Pass `withData` for a run that no journal records, because the log may be the only record of its payloads. */
export const log = (
  level: LogLevel.Severity,
  message: string,
  cause?: Cause.Cause<unknown>,
  { withData = false }: { readonly withData?: boolean } = {}
): Effect.Effect<void> =>
  Effect.suspend(() =>
    Effect.logWithLevel(level)(escapeForLog(message), ...(cause ? [toLoggableCause(cause, withData)] : []))
  )
