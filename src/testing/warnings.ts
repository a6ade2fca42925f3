/** Warnings about a test itself, such as a setup in which it could not fail. */
import { Console, Context, Effect } from "effect"

/**
 * Collects the warnings that arise during a tested run. They are logged afterwards, because a test may read its side
 * effects from a logger.
 */
export const CollectedWarnings: Context.Reference<Set<string> | undefined> = Context.Reference<Set<string> | undefined>(
  "sluice/CollectedWarnings",
  { defaultValue: () => undefined }
)

/** Logs each warning once. It bypasses the `TestConsole` that `it.effect` provides, because that prints nothing. */
export const logWarnings = (warnings: Iterable<string>): Effect.Effect<void> =>
  Effect.updateService(
    Effect.forEach(new Set(warnings), (warning) => Effect.logWarning(warning), { discard: true }),
    Console.Console,
    (console) => ("logLines" in console ? Console.Console.defaultValue() : console)
  )
