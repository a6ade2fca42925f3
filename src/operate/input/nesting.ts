/**
 * Limits how deeply the JSON of a request is nested. Schemas and `JSON.stringify` are recursive, so a few kilobytes of
 * `[[[…` would overflow the stack, and look like a fault of the server.
 */
import { Predicate, type SchemaIssue } from "effect"
import { makeIssue } from "../../core/graph/standardSchema/safeCalls.ts"

export const maxDepth = 1000

export const findNestingIssue = (json: unknown): SchemaIssue.Issue | undefined => {
  let level = [json].filter(Predicate.isObjectKeyword)
  for (let depth = 1; level.length > 0; depth++) {
    if (depth > maxDepth) return makeIssue(`The JSON is nested too deeply: the limit is ${maxDepth} levels`)
    level = level.flatMap((container) => Object.values(container).filter(Predicate.isObjectKeyword))
  }
  return undefined
}
