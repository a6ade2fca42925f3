/**
 * Reasons of failed runs for clients. The message of an undeclared error may name servers and users.
 */
import { Cause, Function, Predicate, Schema } from "effect"
import { CompensationFailed, PollExhausted, Rejected, RunCancelled, RunTimeout } from "../../core/base/Errors.ts"
import { aggregateErrorTags, errorToJson, isJsonObject } from "../../core/base/errorJson.ts"
import {
  formatCauseLine,
  formatErrorLine,
  getErrorMessage,
  getErrorName,
  readProperty
} from "../../core/base/formatErrorLine.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { withOptionalRefinements } from "../../core/graph/refinements/refinements.ts"
import { withStoredErrors } from "../../durable/encoding/nestedErrors.ts"

const unexpected = "unexpected error"

/**
 * Returns a function that describes a cause in one line. For an error that the definition does not declare, the line says only that there
 * was one. It has no text of such an error either if a declared one carries it.
 */
export const reasonOf = Function.memoize(({ failure }: Graph): ((cause: Cause.Cause<unknown>) => string) => {
  // The type of the definition ensures that failures have a schema.
  const declared = Schema.Union([
    RunTimeout,
    RunCancelled,
    ...(failure === undefined ? [] : [withOptionalRefinements(failure as Schema.Top)])
  ])
  const isDeclared = Schema.is(declared)
  return (cause) =>
    formatCauseLine(cause, (error) => {
      if (error instanceof CompensationFailed || error instanceof PollExhausted) return firstLine(error)
      if (!Cause.hasFails(cause) || error instanceof Rejected || !isDeclared(error)) return unexpected
      if (aggregateErrorTags.includes(readProperty(error, "_tag"))) return firstLine(error)
      const inner = carriedBy(declared, error)
      if (inner.length === 0) return formatErrorLine(error)
      if (inner.includes(error)) return unexpected
      const message = getErrorMessage(error)
      const isOwn = message !== undefined && !inner.some((one) => quotes(message, errorToJson(one)))
      return isOwn ? formatErrorLine(error) : (getErrorName(error) ?? unexpected)
    })
})

/** The further lines of these messages contain the underlying errors. */
const firstLine = (error: unknown): string =>
  formatErrorLine({ _tag: getErrorName(error), message: getErrorMessage(error)?.split("\n", 1)[0] })

const carriedBy = (schema: Schema.Top, error: unknown): ReadonlyArray<unknown> => {
  // The schema of another library does not show what its `cause` accepts.
  const cause = readProperty(error, "cause")
  const inner: Array<unknown> = Predicate.isObject(cause) && !("_tag" in cause) ? [cause] : []
  withStoredErrors(schema, error, (one) => inner.push(one))
  return inner
}

/** Number of characters in a row that count as a quotation. */
const quotation = 12

/** Whether a message has a text of an error, or a part of one. */
const quotes = (message: string, json: Schema.Json): boolean => {
  if (Array.isArray(json)) return json.some((entry) => quotes(message, entry))
  if (isJsonObject(json))
    return Object.entries(json).some(([name, field]) => name !== "name" && name !== "stack" && quotes(message, field))
  if (typeof json !== "string" || json.length < 4) return false
  const starts = Array.from({ length: Math.max(1, json.length - quotation + 1) }, (_, at) => at)
  return starts.some((at) => message.includes(json.slice(at, at + quotation)))
}
