/** Passes the logs of Effect to a logger of the program. */
import { Array, Cause, Context, Formatter, Logger, type LogLevel, Predicate, References } from "effect"
import { InvalidOptions } from "./Errors.ts"

type Level = "info" | "warn" | "error"

type Fields = Record<string, unknown>

/** pino takes fields before the message, and winston after it. Both take them by `child`. */
type ProgramLogger =
  | { readonly child: (fields: Fields) => Readonly<Record<Level, (message: string) => unknown>> }
  | Readonly<Record<Level, (message: string, fields: Fields) => unknown>>

/** Option for the logs. */
export interface LoggerOption {
  /**
   * Logger such as pino, winston or `console`, or `false` for no logs. Sluice calls `info`, `warn` or `error` with the message and its
   * fields. If the logger has `child`, the fields go there. Default: text on the standard output.
   */
  readonly logger?: ProgramLogger | false | undefined
}

/** Returns the services for the option `logger` of the function `of`. Throws if the option is invalid. */
export const loggingTo = (of: string, logger: LoggerOption["logger"]): Context.Context<never> => {
  if (logger === undefined) return Context.empty()
  if (logger !== false && !hasMethods(logger, "child") && !hasMethods(logger, "info", "warn", "error"))
    throw new InvalidOptions({
      of,
      problems: ["`logger` must have the methods `info`, `warn` and `error`, as `console` has, or be `false`"]
    })
  return Context.make(Logger.CurrentLoggers, new Set([Logger.tracerLogger, ...(logger ? [adapt(logger)] : [])]))
}

const hasMethods = (value: unknown, ...names: ReadonlyArray<string>): boolean =>
  names.every((name) => Predicate.hasProperty(value, name) && Predicate.isFunction(value[name]))

const adapt = (logger: ProgramLogger): Logger.Logger<unknown, void> =>
  Logger.make(({ cause, fiber, logLevel, message }) => {
    const level = levelOf(logLevel)
    const text = Array.ensure(message)
      .map((part) => (typeof part === "string" ? part : Formatter.format(part)))
      .join(" ")
    const fields: Fields = { ...fiber.getRef(References.CurrentLogAnnotations) }
    if (cause.reasons.length > 0) fields.cause = Cause.pretty(cause)
    const write = async (): Promise<unknown> =>
      "child" in logger ? logger.child(fields)[level](text) : logger[level](text, fields)
    // A broken logger must not end the run or the worker that logs.
    write().catch((error) => console.error(`\`logger\` has failed to write: ${text}`, fields, error))
  })

const levelOf = (level: LogLevel.LogLevel): Level =>
  level === "Fatal" || level === "Error" ? "error" : level === "Warn" ? "warn" : "info"
