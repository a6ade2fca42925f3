/** Forwards Effect's logs to the application's own logger. */
import { Array, Cause, Context, Formatter, Logger, type LogLevel, Predicate, References } from "effect"
import { InvalidOptions } from "./Errors.ts"

type Level = "info" | "warn" | "error"

type Fields = Record<string, unknown>

/**
 * pino takes `info(fields, message)`, but winston takes `info(message, fields)`. So we prefer `child(fields)`, which
 * both support.
 */
type ApplicationLogger =
  | { readonly child: (fields: Fields) => Readonly<Record<Level, (message: string) => unknown>> }
  | Readonly<Record<Level, (message: string, fields: Fields) => unknown>>

/** Chooses where Sluice writes its logs. */
export interface LoggerOption {
  /**
   * A logger such as pino, winston or `console`, or `false` to disable logging. Default: plain text on standard output.
   *
   * Sluice calls `logger.child(fields).info(message)` if `child` exists, and otherwise `logger.info(message, fields)`.
   * The same goes for `warn` and `error`.
   */
  readonly logger?: ApplicationLogger | false | undefined
}

/**
 * Returns the Effect services that implement the `logger` option. If the option is invalid, throws an error that names
 * `functionName`.
 */
export const makeLoggerServices = (functionName: string, logger: LoggerOption["logger"]): Context.Context<never> => {
  if (logger === undefined) return Context.empty()
  if (logger !== false && !hasMethods(logger, "child") && !hasMethods(logger, "info", "warn", "error"))
    throw new InvalidOptions({
      of: functionName,
      problems: ["`logger` must have the methods `info`, `warn` and `error`, as `console` has, or be `false`"]
    })
  return Context.make(
    Logger.CurrentLoggers,
    new Set([Logger.tracerLogger, ...(logger ? [toEffectLogger(logger)] : [])])
  )
}

const hasMethods = (value: unknown, ...names: ReadonlyArray<string>): boolean =>
  names.every((name) => Predicate.hasProperty(value, name) && Predicate.isFunction(value[name]))

const toEffectLogger = (logger: ApplicationLogger): Logger.Logger<unknown, void> =>
  Logger.make(({ cause, fiber, logLevel, message }) => {
    const level = levelOf(logLevel)
    const text = Array.ensure(message)
      .map((part) => (typeof part === "string" ? part : Formatter.format(part)))
      .join(" ")
    const fields: Fields = { ...fiber.getRef(References.CurrentLogAnnotations) }
    if (cause.reasons.length > 0) fields.cause = Cause.pretty(cause)
    const write = async (): Promise<unknown> =>
      "child" in logger ? logger.child(fields)[level](text) : logger[level](text, fields)
    // A broken logger must not crash the run or worker that is logging.
    write().catch((error) => console.error(`\`logger\` has failed to write: ${text}`, fields, error))
  })

const levelOf = (level: LogLevel.LogLevel): Level =>
  level === "Fatal" || level === "Error" ? "error" : level === "Warn" ? "warn" : "info"
