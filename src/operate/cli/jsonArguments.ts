/** Reads flags and arguments that contain JSON. */
import { Option } from "effect"
import { escapeControlChars } from "../../core/base/escapeControlChars.ts"
import { formatErrorLine, getErrorMessage } from "../../core/base/formatErrorLine.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { rememberRawRequest } from "../../core/graph/rawRequests.ts"
import { textCodec } from "../../durable/encoding/codecs.ts"
import { describeFormats } from "./stringFormats.ts"

/** Returns the value of a flag or an argument unchanged, if it is JSON. */
export const jsonText = (text: string): Option.Option<string> =>
  Option.as(Option.liftThrowable((text: string): unknown => JSON.parse(text))(text), text)

export const noJson = (text: string): string =>
  `Expected JSON, such as '"a text"' or '{"sum":3}', not ${escapeControlChars(text)}`

/** Decodes the payload of a place, which must exist. Throws an error that describes the mismatch. */
export const readPayload = ({ places }: Graph, place: string, json: string): unknown =>
  rememberRawRequest(JSON.parse(json), textCodec(places.find(({ name }) => name === place)!.payload).decodeStrict(json))

/** Describes what a schema has thrown, in one line. */
export const issueOf = (error: unknown): string => {
  const message = getErrorMessage(error)
  return formatErrorLine(message === undefined ? error : describeFormats(message))
}
