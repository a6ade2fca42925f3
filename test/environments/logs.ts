import { type Layer, Logger, type LogLevel } from "effect"

/** Returns a logger, and the array in which it collects the messages of the given level. */
export const logsOf = (
  level: LogLevel.LogLevel
): { readonly lines: Array<string>; readonly logger: Layer.Layer<never> } => {
  const lines: Array<string> = []
  const logger = Logger.make(({ logLevel, message }) => {
    if (logLevel === level) lines.push(String(message))
  })
  return { lines, logger: Logger.layer([logger]) }
}
