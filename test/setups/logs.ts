import { type Layer, Logger, type LogLevel } from "effect"

/** Returns a logger, and the lines that it receives with a level. */
export const logsOf = (
  level: LogLevel.LogLevel
): { readonly lines: Array<string>; readonly logger: Layer.Layer<never> } => {
  const lines: Array<string> = []
  const logger = Logger.make(({ logLevel, message }) => {
    if (logLevel === level) lines.push(String(message))
  })
  return { lines, logger: Logger.layer([logger]) }
}
