import { Effect, Logger } from "effect"
import type { Workflow } from "sluice"
import * as Testing from "sluice/testing"
import type { CrashReport } from "sluice/types"

/** Runs a test, and returns its result with the warnings and errors that it logged. */
export const withLog = async <A>(test: Effect.Effect<A>): Promise<readonly [A, ReadonlyArray<string>]> => {
  const lines: Array<string> = []
  const logger = Logger.make(({ logLevel, message }) => logLevel === "Info" || lines.push(String(message)))
  return [await Effect.runPromise(Effect.provide(test, Logger.layer([logger]))), lines]
}

/** Returns "passes", or "fails: " or "warns: " with the message. `isExpected` checks the run without a crash. */
export const verdictOf = async <D extends Workflow.AnyDefinition, A>(
  test: Effect.Effect<CrashReport<D, A>>,
  isExpected: (effects: A) => boolean = () => true
): Promise<string> => {
  const [report, lines] = await withLog(test)
  try {
    Testing.assertSurvives(report)
  } catch (error) {
    if (error instanceof Testing.AssertionError) return `fails: ${error.message}`
    throw error
  }
  if (!isExpected(report.effects)) return "fails: without a crash"
  return lines.length === 0 ? "passes" : `warns: ${lines.join("\n")}`
}
