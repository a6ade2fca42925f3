/**
 * To the engine, an `expect` that fails inside a stub is an ordinary failure. A catch, a retry or a join may absorb it,
 * and the test would then pass in silence.
 */
import { Cause, Predicate } from "effect"
import { formatErrorLine } from "../core/base/formatErrorLine.ts"
import type { AnyFunction } from "../core/types/Result.ts"
import { intercept, watchFailures } from "./intercept.ts"
import { currentWarner } from "./warnings.ts"

/** `subject` names what the stub replaces, as in `state 'Charge'`. */
export const warnOfFailedAssertions = (stub: AnyFunction, subject: string): AnyFunction =>
  intercept(stub, () => {
    const warn = currentWarner()
    return watchFailures((cause) => {
      const assertion = findAssertion(Cause.squash(cause))
      if (assertion === undefined) return
      warn(
        "test-stub-assertion",
        `An assertion failed inside the stub of ${subject}, which by itself does not fail the test. Record the value in the stub, and assert after the run. ${formatErrorLine(assertion)}`
      )
    })
  })

/** Causes may form a cycle. */
const maxCauseDepth = 8

/** Node, Chai and Vitest throw an `AssertionError`, and Jest an error with a `matcherResult`. */
const findAssertion = (error: unknown, depth = 0): unknown => {
  if (!Predicate.isObject(error) || depth > maxCauseDepth) return undefined
  return error.name === "AssertionError" || "matcherResult" in error ? error : findAssertion(error.cause, depth + 1)
}
