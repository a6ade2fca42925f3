/** Writes the causes of failures as texts, and reads them. */
import { Cause, Record, Schema } from "effect"
import { AnyError } from "../../core/base/causeJson.ts"
import { CompensationFailed, RunCancelled, RunTimeout } from "../../core/base/Errors.ts"
import { aggregateErrorTags, errorJsonLimits, errorToJson, isJsonObject } from "../../core/base/errorJson.ts"
import { formatCauseLine, formatErrorLine, isInstance } from "../../core/base/formatErrorLine.ts"
import { withOptionalRefinements } from "../../core/graph/refinements/refinements.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { withStoredErrors } from "./nestedErrors.ts"

/** Codec of causes. */
export interface CauseCodec {
  /** Writes a cause, and shortens one that is too large. It never throws: the run still has to end and to be undone. */
  readonly encode: (cause: Cause.Cause<unknown>) => string
  readonly decode: (text: string) => Cause.Cause<unknown>
  /** Writes a cause of any size. */
  readonly encodeWhole: (cause: Cause.Cause<unknown>) => string
}

/** Largest text of a cause, in bytes. A row of a Durable Object has room for it beside a payload and notes. */
const largest = 256 * 1024

/** Returns the codec for the failures of a definition. Declared failures use their schema, and anything else is written by `AnyError`. */
export const causeCodec = (failure?: PayloadSchema): CauseCodec => {
  // The Layer has checked that the schema needs no services.
  const declared = (failure && withOptionalRefinements(failure as Schema.Top)) as
    | Schema.Codec<unknown, unknown>
    | undefined
  const known = jsonOfCauses(declared === undefined ? [] : [declared])
  const encodeKnown = Schema.encodeUnknownSync(known)
  const decode = Schema.decodeUnknownSync(known)
  // A failure may contain a value that its schema cannot write. Each writer keeps less than the one before, and accepts more.
  const writers: ReadonlyArray<(cause: Cause.Cause<unknown>) => Schema.Json> = [
    (cause) =>
      encodeKnown(
        declared === undefined
          ? cause
          : mapFailures(cause, (one) => (isOwn(one) ? one : withStoredErrors(declared, one)))
      ),
    Schema.encodeUnknownSync(jsonOfCauses([]))
  ]
  const encode = (cause: Cause.Cause<unknown>, toText: (json: Schema.Json) => string | undefined): string => {
    for (const write of writers) {
      try {
        const text = toText(write(cause))
        if (text !== undefined) return text
      } catch {
        // The next writer tries.
      }
    }
    return JSON.stringify(
      encodeKnown(Cause.die(formatCauseLine(cause, (error) => formatErrorLine(errorToJson(error)))))
    )
  }
  return {
    encode: (cause) => encode(cause, fitting),
    encodeWhole: (cause) => encode(cause, JSON.stringify),
    decode: (text) => decode(JSON.parse(text))
  }
}

/** Errors that keep their class whatever is declared. By it, a caller knows that its callee still owes a refund. */
const ownErrors = [RunTimeout, RunCancelled, CompensationFailed] as const

const isOwn = (error: unknown): boolean => ownErrors.some((type) => isInstance<unknown>(error, type))

const jsonOfCauses = (declared: ReadonlyArray<Schema.Codec<unknown, unknown>>) => {
  // A declared schema may accept any JSON, so it comes after the errors of this library.
  const error = Schema.Union([...ownErrors, ...declared, AnyError])
  return Schema.toCodecJson(Schema.Cause(error, Schema.Union([CompensationFailed, AnyError])))
}

const mapFailures = ({ reasons }: Cause.Cause<unknown>, change: (error: unknown) => unknown): Cause.Cause<unknown> =>
  Cause.fromReasons(
    reasons.map((reason) => (Cause.isFailReason(reason) ? Cause.makeFailReason(change(reason.error)) : reason))
  )

/** Returns the text of a cause, shortened as far as needed; `undefined` if that is not enough. */
const fitting = (json: Schema.Json): string | undefined => {
  const whole = JSON.stringify(json)
  if (fits(whole)) return whole
  for (const entries of [Number.POSITIVE_INFINITY, 1000, 100, 10, 1]) {
    const text = JSON.stringify(shortened(json, entries, false))
    if (fits(text)) return text
  }
  return undefined
}

const fits = (text: string): boolean =>
  text.length <= largest / 3 || (text.length <= largest && new TextEncoder().encode(text).length <= largest)

/** Cuts long texts. Within an error that lists branches or steps, it also cuts each list to a number of `entries`. */
const shortened = (json: Schema.Json, entries: number, isListed: boolean): Schema.Json => {
  if (typeof json === "string")
    return json.length > errorJsonLimits.message ? `${json.slice(0, errorJsonLimits.message - 1)}…` : json
  if (Array.isArray(json))
    return (isListed ? json.slice(0, entries) : json).map((one) => shortened(one, entries, isListed))
  if (!isJsonObject(json)) return json
  return Record.map(json, (field) => shortened(field, entries, isListed || aggregateErrorTags.includes(json._tag)))
}
