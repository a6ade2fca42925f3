/** Serializes the `Cause` of a failure for the journal, and reads it back. */
import { Cause, Record, Schema } from "effect"
import { AnyError } from "../../core/base/causeJson.ts"
import {
  BranchTimeout,
  CompensationFailed,
  JoinTimeout,
  PollExhausted,
  Rejected,
  RunCancelled,
  RunTimeout,
  StateTimeout
} from "../../core/base/Errors.ts"
import {
  aggregateErrorTags,
  errorJsonLimits,
  errorToJson,
  isJsonObject,
  parseStackFrames
} from "../../core/base/errorJson.ts"
import { formatCauseLine, formatErrorLine, isInstance } from "../../core/base/formatErrorLine.ts"
import { withOptionalRefinements } from "../../core/graph/refinements/refinements.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { parseStored } from "../journal/encodedText.ts"
import { withStoredErrors } from "./nestedErrors.ts"

export interface CauseCodec {
  /**
   * Serializes a cause, truncating it if it is too large. Never throws, because the run must still be able to end and
   * roll back.
   */
  readonly encode: (cause: Cause.Cause<unknown>) => string
  readonly decode: (text: string) => Cause.Cause<unknown>
  /** Serializes a cause that a restart replays to a retry or a catch, without truncating it. */
  readonly encodeWhole: (cause: Cause.Cause<unknown>) => string
  /** Like `decode`, but also restores the class of the errors that Sluice raises for a step, even if undeclared. */
  readonly decodeWhole: (text: string) => Cause.Cause<unknown>
}

/** Small enough to fit into a Durable Object row together with a payload and a checkpoint. */
const maxCauseBytes = 256 * 1024

/**
 * Builds the codec for a definition's failures. Declared failures use their schema, and all other errors use
 * `AnyError`.
 */
export const causeCodec = (failure?: PayloadSchema): CauseCodec => {
  // The cast is safe because `Durable.layer` only accepts schemas that need no services.
  const declared = (failure && withOptionalRefinements(failure as Schema.Top)) as
    | Schema.Codec<unknown, unknown>
    | undefined
  const final = makeCodec(declared, [])
  let replayed: ReturnType<typeof makeCodec> | undefined
  const getReplayed = () => (replayed ??= makeCodec(declared, stepErrors))
  return {
    encode: (cause) => final.encode(cause, stringifyWithinLimit),
    decode: final.decode,
    encodeWhole: (cause) => getReplayed().encode(cause, JSON.stringify),
    decodeWhole: (text) => getReplayed().decode(text)
  }
}

/** Cuts each stack trace in an encoded cause to its first line. The field stays, because a schema may require it. */
export const withoutStackFrames = (json: string): string =>
  JSON.stringify(JSON.parse(json), (key, value: unknown) =>
    key === "stack" && typeof value === "string" && parseStackFrames(value).length > 0 ? value.split("\n", 1)[0] : value
  )

type ErrorSchema = Schema.Codec<unknown, unknown>

const stepErrors = [Rejected, StateTimeout, JoinTimeout, BranchTimeout, PollExhausted] as const

const makeCodec = (declared: ErrorSchema | undefined, undeclared: ReadonlyArray<ErrorSchema>) => {
  const causeSchema = causeJsonSchema(declared === undefined ? undeclared : [declared, ...undeclared])
  const encodeKnown = Schema.encodeUnknownSync(causeSchema)
  const decode = Schema.decodeUnknownSync(causeSchema)
  // A failure may contain a value that its schema cannot encode. Each fallback encoder accepts more values, but keeps
  // less detail.
  const writers: ReadonlyArray<(cause: Cause.Cause<unknown>) => Schema.Json> = [
    (cause) =>
      encodeKnown(
        declared === undefined
          ? cause
          : mapFailures(cause, (element) => (isLibraryError(element) ? element : withStoredErrors(declared, element)))
      ),
    Schema.encodeUnknownSync(causeJsonSchema([]))
  ]
  const encode = (cause: Cause.Cause<unknown>, toText: (json: Schema.Json) => string | undefined): string => {
    for (const write of writers) {
      try {
        const text = toText(write(cause))
        if (text !== undefined) return text
      } catch {
        // Try the next encoder.
      }
    }
    return JSON.stringify(
      encodeKnown(Cause.die(formatCauseLine(cause, (error) => formatErrorLine(errorToJson(error)))))
    )
  }
  return { encode, decode: (text: string): Cause.Cause<unknown> => decode(parseStored(text)) }
}

/**
 * Sluice's own errors, which are always decoded as class instances, even if the workflow does not declare them. A
 * parent run checks the class to see whether its child still has work to undo.
 */
const libraryErrors = [RunTimeout, RunCancelled, CompensationFailed] as const

const isLibraryError = (error: unknown): boolean => libraryErrors.some((type) => isInstance<unknown>(error, type))

const causeJsonSchema = (declared: ReadonlyArray<Schema.Codec<unknown, unknown>>) => {
  // Sluice's errors come first, because a declared schema might accept any JSON.
  const error = Schema.Union([...libraryErrors, ...declared, AnyError])
  return Schema.toCodecJson(Schema.Cause(error, Schema.Union([CompensationFailed, AnyError])))
}

const mapFailures = ({ reasons }: Cause.Cause<unknown>, change: (error: unknown) => unknown): Cause.Cause<unknown> =>
  Cause.fromReasons(
    reasons.map((reason) => (Cause.isFailReason(reason) ? Cause.makeFailReason(change(reason.error)) : reason))
  )

/** Serializes a cause, truncating it more and more until it fits. Returns `undefined` if it never does. */
const stringifyWithinLimit = (json: Schema.Json): string | undefined => {
  const whole = JSON.stringify(json)
  if (fits(whole)) return whole
  for (const maxEntries of [Number.POSITIVE_INFINITY, 1000, 100, 10, 1]) {
    const text = JSON.stringify(truncate(json, maxEntries, false))
    if (fits(text)) return text
  }
  return undefined
}

const fits = (text: string): boolean =>
  text.length <= maxCauseBytes / 3 ||
  (text.length <= maxCauseBytes && new TextEncoder().encode(text).length <= maxCauseBytes)

/**
 * Truncates long strings. Inside an error that lists branches or steps, also cuts each array to `maxEntries` elements.
 */
const truncate = (json: Schema.Json, maxEntries: number, isListed: boolean): Schema.Json => {
  if (typeof json === "string")
    return json.length > errorJsonLimits.message ? `${json.slice(0, errorJsonLimits.message - 1)}…` : json
  if (Array.isArray(json))
    return (isListed ? json.slice(0, maxEntries) : json).map((element) => truncate(element, maxEntries, isListed))
  if (!isJsonObject(json)) return json
  return Record.map(json, (field) => truncate(field, maxEntries, isListed || aggregateErrorTags.includes(json._tag)))
}
