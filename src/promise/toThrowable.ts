/**
 * Makes the stack of a rejected Promise's error lead to user code.
 *
 * The engine creates wrappers such as `Rejected`, so their stacks show only the engine. The failed state is recorded in
 * the Cause, which a Promise cannot carry. Many frameworks print only `error.stack`, so both are written there.
 */
import { Cause } from "effect"
import { aggregateErrorTags, formatStackHeader, parseStackFrames } from "../core/base/errorJson.ts"
import { getErrorMessage, isError, readProperty } from "../core/base/formatErrorLine.ts"
import { isLocationFrame } from "../core/base/locationFrames.ts"
import { tryOr } from "../core/base/tryOr.ts"
import { locationFramesOf } from "../core/engine/run/failureLocation.ts"

/** Returns the cause's error. Only its `stack` is changed, and only if it can be. */
export const toThrowable = (cause: Cause.Cause<unknown>): unknown => {
  const error = Cause.squash(cause)
  const reason = cause.reasons.find(Cause.isFailReason) ?? cause.reasons.find(Cause.isDieReason)
  if (reason !== undefined && isError(error)) tryOr(() => rewriteStack(error, locationFramesOf(reason)), undefined)
  return error
}

const rewriteStack = (error: Error, locations: ReadonlyArray<string>): void => {
  const frames = wrappedFrames(error)
  if (frames.length + locations.length === 0) return
  const header = formatStackHeader(error.name, error.message)
  // User code may throw one error object in many runs, so remove the locations of earlier runs.
  const lines =
    frames.length > 0
      ? [header, ...frames]
      : (error.stack ?? header).split("\n").filter((line) => !isLocationFrame(line))
  error.stack = [...lines, ...locations].join("\n")
}

/** Returns the frames of the error inside a wrapper, or of the first error if there are several. */
const wrappedFrames = (wrapper: unknown): ReadonlyArray<string> => {
  const error = unwrap(wrapper)
  if (error === undefined) return []
  const [inner, stack] = [wrappedFrames(error), readProperty(error, "stack")]
  return inner.length === 0 && typeof stack === "string" ? parseStackFrames(stack, getErrorMessage(error)) : inner
}

/** Compares tags, because an error that was read from a journal may have lost its class. */
const unwrap = (wrapper: unknown): unknown => {
  const tag = readProperty(wrapper, "_tag")
  if (tag === "Rejected") return readProperty(wrapper, "cause")
  if (!aggregateErrorTags.includes(tag)) return undefined
  const failure = readProperty(readProperty(wrapper, "failures"), 0)
  const cause = readProperty(failure, "cause")
  return Cause.isCause(cause) ? Cause.squash(cause) : readProperty(failure, "error")
}
