/** Parses command-line flags and arguments that contain JSON. */
import { Option } from "effect"
import { Flag } from "effect/cli"
import { formatErrorLine, getErrorMessage } from "../../core/base/formatErrorLine.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { rememberRawRequest } from "../../core/graph/rawRequests.ts"
import { textCodec } from "../../durable/encoding/codecs.ts"
import { describeFormats } from "../../durable/versions/stringFormats.ts"
import { describeJsonMistake } from "../page/jsonSyntax.ts"

export const jsonFlag = Flag.Boolean("json").pipe(
  Flag.withDescription("Prints the output as JSON"),
  Flag.withDefault(false)
)

export const validateJson = (text: string): Option.Option<string> =>
  Option.as(Option.liftThrowable((text: string): unknown => JSON.parse(text))(text), text)

/** The message does not quote `text`, because the argument parser already does. */
export const invalidJsonMessage = (text: string): string =>
  `Expected JSON, such as '"hello"' or '{"sum":3}', but it ${describeJsonMistake(text)}`

/** Decodes JSON as the payload of the named state or exit, which must exist. Throws if it does not match the schema. */
export const decodePayload = ({ places }: Graph, place: string, json: string): unknown =>
  rememberRawRequest(JSON.parse(json), textCodec(places.find(({ name }) => name === place)!.payload).decodeStrict(json))

export const formatSchemaError = (error: unknown): string => {
  const message = getErrorMessage(error)
  return formatErrorLine(message === undefined ? error : describeFormats(message))
}
