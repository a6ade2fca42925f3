/** Warnings about a test itself, such as a setup in which it could not fail. */
import { Console, Context, Effect, Fiber } from "effect"
import { logWith } from "../core/engine/warnOnce.ts"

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

/** Returns a function that warns the test of the current fiber, also later from a Promise's callback. */
export const currentWarner = (): ((warning: string) => void) => {
  const services = Fiber.getCurrent()?.context ?? Context.empty()
  return (warning) => {
    const collected = Context.get(services, CollectedWarnings)
    // The test kit's Layers also work outside `Testing.run`.
    if (collected === undefined) logWith(services, logWarnings([warning]))
    else collected.add(warning)
  }
}
