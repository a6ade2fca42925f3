/**
 * To the engine, an `expect` that fails inside a stub is an ordinary failure. A catch, a retry or a join may absorb it,
 * and the test would then pass in silence.
 */
import { Cause, Predicate } from "effect"
import type { AnyFunction } from "../core/types/Result.ts"
import { intercept, watchFailures } from "./intercept.ts"
import { currentFailureReporter } from "./testFailures.ts"

/** Fails the test with the assertion's own error, whose diff and stack the test runner shows. */
export const reportFailedAssertions = (stub: AnyFunction): AnyFunction =>
  intercept(stub, () => {
    const failTest = currentFailureReporter()
    return watchFailures((cause) => {
      const assertion = findAssertion(Cause.squash(cause))
      if (assertion !== undefined) failTest(assertion)
    })
  })

/** Causes may form a cycle. */
const maxCauseDepth = 8

/** Node, Chai and Vitest throw an `AssertionError`, and Jest an error with a `matcherResult`. */
const findAssertion = (error: unknown, depth = 0): unknown => {
  if (!Predicate.isObject(error) || depth > maxCauseDepth) return undefined
  return error.name === "AssertionError" || "matcherResult" in error ? error : findAssertion(error.cause, depth + 1)
}
