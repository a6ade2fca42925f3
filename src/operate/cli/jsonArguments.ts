/** Parses command-line flags and arguments that contain JSON. */
import { Option } from "effect"
import { escapeControlChars } from "../../core/base/escapeControlChars.ts"
import { formatErrorLine, getErrorMessage } from "../../core/base/formatErrorLine.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { rememberRawRequest } from "../../core/graph/rawRequests.ts"
import { textCodec } from "../../durable/encoding/codecs.ts"
import { describeFormats } from "../../durable/versions/stringFormats.ts"

export const validateJson = (text: string): Option.Option<string> =>
  Option.as(Option.liftThrowable((text: string): unknown => JSON.parse(text))(text), text)

export const invalidJsonMessage = (text: string): string =>
  `Expected JSON, such as '"hello"' or '{"sum":3}', not ${escapeControlChars(text)}`

/** Decodes JSON as the payload of the named state or exit, which must exist. Throws if it does not match the schema. */
export const decodePayload = ({ places }: Graph, place: string, json: string): unknown =>
  rememberRawRequest(JSON.parse(json), textCodec(places.find(({ name }) => name === place)!.payload).decodeStrict(json))

export const formatSchemaError = (error: unknown): string => {
  const message = getErrorMessage(error)
  return formatErrorLine(message === undefined ? error : describeFormats(message))
}
