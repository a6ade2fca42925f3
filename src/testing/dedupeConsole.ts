/** The console of a crash test, which plays one scenario dozens of times. */
import { Cause, Effect, Formatter, Logger, LogLevel } from "effect"

/** Wraps one play of a scenario. */
type Quiet = <A>(play: Effect.Effect<A>, isRepeat: boolean) => Effect.Effect<A>

/**
 * Lets the first play print its whole log, and a repeat only new warnings and errors. Only the default logger is filtered, because a
 * logger of the test may be the ledger that `effects` compares.
 */
export const quietRepeats = (): Quiet => {
  const printed = new Set<string>()
  return (play, isRepeat) => {
    const filtered = Logger.make((entry) => {
      if (isRepeat && LogLevel.isLessThan(entry.logLevel, "Warn")) return
      const line = Formatter.format([entry.logLevel, entry.message, Cause.prettyErrors(entry.cause).map(String)])
      if (isRepeat && printed.has(line)) return
      printed.add(line)
      Logger.defaultLogger.log(entry)
    })
    return Effect.updateService(
      play,
      Logger.CurrentLoggers,
      (loggers) => new Set([...loggers].map((logger) => (logger === Logger.defaultLogger ? filtered : logger)))
    )
  }
}
