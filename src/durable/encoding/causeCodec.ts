/** Writes the causes of failures as texts, and reads them. */
import { Cause, Schema } from "effect"
import { Anything } from "../../core/base/causeJson.ts"
import { CompensationFailed, RunTimeout } from "../../core/base/Errors.ts"
import { causeLine } from "../../core/base/errorLine.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import type { TextCodec } from "./codecs.ts"

/** Codec for the causes of failed runs. Declared failures use their schema, and anything else is written as JSON. */
export const causeCodec = (failure?: PayloadSchema): TextCodec<Cause.Cause<unknown>> => {
  const declared = failure === undefined ? [] : [failure as Schema.Codec<unknown, unknown>]
  const known = codecOfCauses(declared)
  const any = codecOfCauses([])
  // A failure may contain a value that no schema can write. The run still has to end and to be undone, so the failure is written as JSON,
  // or as a message.
  const encode = (cause: Cause.Cause<unknown>): string => {
    for (const write of [known.encode, any.encode]) {
      try {
        return write(cause)
      } catch {
        // The next codec keeps less of the type, but accepts more values.
      }
    }
    return any.encode(Cause.die(causeLine(cause)))
  }
  return { encode, decode: known.decode }
}

/** Returns a codec that writes and reads causes with the declared failures. */
const codecOfCauses = (declared: ReadonlyArray<Schema.Codec<unknown, unknown>>): TextCodec<Cause.Cause<unknown>> => {
  // A declared schema may accept any JSON, so it comes after the errors of this library.
  const error = Schema.Union([RunTimeout, CompensationFailed, ...declared, Anything])
  const json = Schema.toCodecJson(Schema.Cause(error, Schema.Union([CompensationFailed, Anything])))
  const encode = Schema.encodeUnknownSync(json)
  const decode = Schema.decodeUnknownSync(json)
  return { encode: (cause) => JSON.stringify(encode(cause)), decode: (text) => decode(JSON.parse(text)) }
}
