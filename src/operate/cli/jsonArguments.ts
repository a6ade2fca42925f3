/** Parses command-line flags and arguments that contain JSON. */
import { Option, Record, Result } from "effect"
import { Flag } from "effect/cli"
import { formatErrorLine, getErrorMessage } from "../../core/base/formatErrorLine.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { describeFormats } from "../../durable/versions/stringFormats.ts"
import { decodeTypedInput, parseJson } from "../input/typedInput.ts"

export const jsonFlag = Flag.Boolean("json").pipe(
  Flag.withDescription("Prints the output as JSON"),
  Flag.withDefault(false)
)

export const validateJson = (text: string): Option.Option<string> => Option.as(Result.getSuccess(parseJson(text)), text)

export const invalidJsonMessage = (text: string): string =>
  `Expected JSON, such as '"hello"' or '{"sum":3}': ${Option.getOrUndefined(Result.getFailure(parseJson(text)))}`

/** Decodes an argument that has passed `validateJson`. Throws if it does not match the schema. */
export const decodeArgument = (schema: PayloadSchema, json: string): unknown =>
  Result.getOrThrow(decodeTypedInput(schema, JSON.parse(json)))

/** Decodes the payload of the named state or exit, which must exist. */
export const decodePayload = ({ places }: Graph, place: string, json: string): unknown =>
  decodeArgument(places.find(({ name }) => name === place)!.payload, json)

/**
 * Decodes `--tags`, which must give every tag of the definition. A service computes a run's tags from its input, but
 * that function is not in the workflow's module, so the CLI cannot call it.
 */
export const decodeTags = ({ tags }: Graph, json: string): Readonly<Record<string, unknown>> => {
  const given: Readonly<Record<string, unknown>> = { ...JSON.parse(json) }
  const names = tags.map(({ name }) => name)
  const unknown = Object.keys(given).filter((name) => !names.includes(name))
  if (unknown.length > 0) throw new Error(`\`--tags\` has ${unknown.join(", ")}, which the definition does not declare`)
  const missing = names.filter((name) => given[name] === undefined)
  if (missing.length > 0) throw new Error(`\`--tags\` lacks ${missing.join(", ")}`)
  return Record.fromIterableWith(tags, ({ name, schema }) => [
    name,
    Result.getOrThrowWith(
      decodeTypedInput(schema, given[name]),
      ({ message }) => new Error(`Tag '${name}': ${message}`)
    )
  ])
}

export const formatSchemaError = (error: unknown): string => {
  const message = getErrorMessage(error)
  return formatErrorLine(message === undefined ? error : describeFormats(message))
}
