/** Serializes a workflow graph for `sluice diagram --format json`. */
import { DateTime, Duration, Effect, Option, Predicate, Record, Schema } from "effect"
import type { Graph } from "../../core/graph/Graph.ts"
import type { CellRecord, CellSchema } from "../../core/types/Store.ts"
import { cliErrors, type UserError } from "./userErrors.ts"

/**
 * Serializes a graph to JSON. Each schema becomes the JSON Schema of its encoded form, or `null` if the payload has no
 * schema or JSON Schema cannot express it. Durations become milliseconds, and dates become ISO 8601 strings.
 *
 * Fails if the graph contains any other value that JSON cannot represent, such as a circular reference.
 */
export const graphToJson = ({ cells, entries, name, start, ...rest }: Graph): Effect.Effect<string, UserError> => {
  const graph = { name, start, entries, ...rest, cells: Record.map(cells, describeStoreKey) }
  return Effect.try({
    try: () => `${JSON.stringify(graph, replacer, 2)}\n`,
    catch: (cause) => cliErrors.graphNotSerializable(name, cause)
  })
}

/**
 * A `JSON.stringify` replacer. It reads the value from `this`, because its second argument has already been through
 * `toJSON`.
 */
function replacer(this: unknown, key: string): unknown {
  return toJsonValue((this as Readonly<Record<string, unknown>>)[key])
}

const toJsonValue = (value: unknown): unknown => {
  if (Schema.isSchema(value)) return Option.getOrNull(tryToJsonSchema(value))
  if (Predicate.isTagged(value, "InMemory")) return null
  if (Duration.isDuration(value)) return Duration.toMillis(value)
  return DateTime.isDateTime(value) ? DateTime.formatIso(value) : value
}

/**
 * Returns the schema of a store key, and its initial value if it has one. An initial value that JSON cannot represent
 * becomes `null`.
 */
const describeStoreKey = (declaration: CellRecord[string]) =>
  "initial" in declaration
    ? {
        schema: declaration.schema,
        initial: Option.getOrNull(Option.flatten(tryEncode(declaration.schema, declaration.initial)))
      }
    : { schema: declaration }

const tryEncode = Option.liftThrowable((schema: CellSchema, value: unknown) =>
  Schema.isSchema(schema)
    ? // The cast is safe: a schema that needs services just fails here, and the value is written as `null`.
      Option.map(Schema.encodeUnknownOption(Schema.toCodecJson(schema as Schema.Codec<unknown>))(value), roundTripJson)
    : Option.none()
)

const tryToJsonSchema = Option.liftThrowable((schema: Schema.Constraint) => {
  const { definitions, schema: root } = Schema.toJsonSchemaDocument(schema)
  return Record.isEmptyRecord(definitions) ? root : { ...root, $defs: definitions }
})

/**
 * Throws if JSON cannot represent the value. Encoding alone does not prove that, because a schema may accept anything.
 */
const roundTripJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value))
