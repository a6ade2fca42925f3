/**
 * A crash test runs the same scenario dozens of times. This file keeps it from printing the same log lines each time.
 */
import { Cause, Effect, Formatter, Logger, LogLevel } from "effect"

type DedupeLogs = <A>(simulation: Effect.Effect<A>, isRepeat: boolean) => Effect.Effect<A>

/**
 * Returns a wrapper for each simulation in a crash test. The first simulation prints its whole log, and later ones
 * print only new warnings and errors. Only the default logger is filtered, because a test may record side effects
 * through a logger of its own.
 */
export const dedupeConsole = (): DedupeLogs => {
  const printed = new Set<string>()
  return (simulation, isRepeat) => {
    const filtered = Logger.make((entry) => {
      if (isRepeat && LogLevel.isLessThan(entry.logLevel, "Warn")) return
      const line = Formatter.format([entry.logLevel, entry.message, Cause.prettyErrors(entry.cause).map(String)])
      if (isRepeat && printed.has(line)) return
      printed.add(line)
      Logger.defaultLogger.log(entry)
    })
    return Effect.updateService(
      simulation,
      Logger.CurrentLoggers,
      (loggers) => new Set([...loggers].map((logger) => (logger === Logger.defaultLogger ? filtered : logger)))
    )
  }
}
