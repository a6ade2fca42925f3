/**
 * A worker survives a defect in its background work: it logs the defect, and repeats the work or claims the run again. A
 * scenario may therefore end as expected although the worker has a bug, so the shared set-ups watch the log.
 */
import { Cause, Effect, Logger } from "effect"

/** Tests plant plain errors. Only a bug makes the worker's own code read a property of `undefined`, or the like. */
const isEngineBug = (defect: unknown): boolean =>
  defect instanceof Error &&
  defect.name === "TypeError" &&
  /^Cannot (read|set|destructure)|is not (a function|iterable)/.test(defect.message) &&
  /^ +at .*$/m.exec(defect.stack ?? "")?.[0].includes("/src/durable/") === true

/** Runs a scenario with these loggers, and dies if it has logged such a bug. */
export const withoutEngineBugs = <A, E, R>(
  scenario: Effect.Effect<A, E, R>,
  loggers: ReadonlyArray<Logger.Logger<unknown, unknown>> = []
): Effect.Effect<A, E, R> =>
  Effect.suspend(() => {
    let bug: unknown
    const watcher = Logger.make(({ cause }) => {
      bug ??= cause.reasons.filter(Cause.isDieReason).find(({ defect }) => isEngineBug(defect))?.defect
    })
    const watched = Effect.provide(scenario, Logger.layer([...loggers, watcher]))
    return Effect.tap(watched, () => (bug === undefined ? Effect.void : Effect.die(bug)))
  })
