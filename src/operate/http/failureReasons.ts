/**
 * Describes a run's failure to HTTP clients without leaking undeclared errors, whose messages may name servers and
 * users.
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

const genericReason = "unexpected error"

/**
 * Returns a function that describes a failure in one line. Errors that the definition does not declare appear only as
 * "unexpected error", and their messages stay hidden even when a declared error wraps them.
 */
export const makeReasonFormatter = Function.memoize(({ failure }: Graph): ((cause: Cause.Cause<unknown>) => string) => {
  // The cast is safe because the definition's type requires a schema for failures.
  const declared = Schema.Union([
    RunTimeout,
    RunCancelled,
    ...(failure === undefined ? [] : [withOptionalRefinements(failure as Schema.Top)])
  ])
  const isDeclared = Schema.is(declared)
  return (cause) =>
    formatCauseLine(cause, (error) => {
      if (error instanceof CompensationFailed || error instanceof PollExhausted) return firstLine(error)
      if (!Cause.hasFails(cause) || error instanceof Rejected || !isDeclared(error)) return genericReason
      if (aggregateErrorTags.includes(readProperty(error, "_tag"))) return firstLine(error)
      const wrappedErrors = findWrappedErrors(declared, error)
      if (wrappedErrors.length === 0) return formatErrorLine(error)
      if (wrappedErrors.includes(error)) return genericReason
      const message = getErrorMessage(error)
      const isSafeToShow =
        message !== undefined && !wrappedErrors.some((wrapped) => quotes(message, errorToJson(wrapped)))
      return isSafeToShow ? formatErrorLine(error) : (getErrorName(error) ?? genericReason)
    })
})

/** Keeps only the first line of a message, because later lines quote the underlying errors. */
const firstLine = (error: unknown): string =>
  formatErrorLine({ _tag: getErrorName(error), message: getErrorMessage(error)?.split("\n", 1)[0] })

const findWrappedErrors = (schema: Schema.Top, error: unknown): ReadonlyArray<unknown> => {
  // A schema from another library does not show whether `cause` holds a nested error. Treat `cause` as a nested error
  // if it is an object without a `_tag`.
  const cause = readProperty(error, "cause")
  const wrappedErrors: Array<unknown> = Predicate.isObject(cause) && !("_tag" in cause) ? [cause] : []
  withStoredErrors(schema, error, (wrapped) => wrappedErrors.push(wrapped))
  return wrappedErrors
}

const minQuoteLength = 12

/**
 * Whether `message` quotes a string from the serialized error, either in full or for at least `minQuoteLength`
 * consecutive characters.
 */
const quotes = (message: string, json: Schema.Json): boolean => {
  if (Array.isArray(json)) return json.some((entry) => quotes(message, entry))
  if (isJsonObject(json))
    return Object.entries(json).some(([name, field]) => name !== "name" && name !== "stack" && quotes(message, field))
  if (typeof json !== "string" || json.length < 4) return false
  const starts = Array.from({ length: Math.max(1, json.length - minQuoteLength + 1) }, (_, start) => start)
  return starts.some((start) => message.includes(json.slice(start, start + minQuoteLength)))
}
