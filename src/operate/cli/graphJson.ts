/** Graph as JSON: the same data, in the closest form that JSON has. */
import { DateTime, Duration, Effect, Option, Predicate, Record, Schema } from "effect"
import type { Graph } from "../../core/graph/Graph.ts"
import type { CellRecord, CellSchema } from "../../core/types/Store.ts"
import { refusal, type UserError } from "./userErrors.ts"

/**
 * Writes a graph as JSON. A schema becomes the complete JSON Schema of its encoded form. `null` replaces a payload without a schema, or
 * with a schema that JSON cannot represent. Durations are in milliseconds, points in time in ISO 8601.
 *
 * Fails if the graph contains another value that JSON cannot represent, such as the graph itself.
 */
export const writeJson = ({ cells, entries, name, start, ...rest }: Graph): Effect.Effect<string, UserError> => {
  const graph = { name, start, entries, ...rest, cells: Record.map(cells, describeCell) }
  return Effect.try({
    try: () => `${JSON.stringify(graph, replace, 2)}\n`,
    catch: (cause) => refusal.noJson(name, cause)
  })
}

/** Replacer that reads each value from its holder, `this`, before `toJSON` of the value was called. */
function replace(this: unknown, key: string): unknown {
  return plain((this as Readonly<Record<string, unknown>>)[key])
}

const plain = (value: unknown): unknown => {
  if (Schema.isSchema(value)) return Option.getOrNull(jsonSchemaOf(value))
  if (Predicate.isTagged(value, "InMemory")) return null
  if (Duration.isDuration(value)) return Duration.toMillis(value)
  return DateTime.isDateTime(value) ? DateTime.formatIso(value) : value
}

/**
 * Returns the schema of a value in the store, and its initial value if it has one. An initial value that JSON cannot represent becomes
 * `null`.
 */
const describeCell = (cell: CellRecord[string]) =>
  "initial" in cell
    ? { schema: cell.schema, initial: Option.getOrNull(Option.flatten(encode(cell.schema, cell.initial))) }
    : { schema: cell }

const encode = Option.liftThrowable((schema: CellSchema, value: unknown) =>
  Schema.isSchema(schema)
    ? // A schema that needs services fails, like one that cannot encode the value.
      Option.map(Schema.encodeUnknownOption(Schema.toCodecJson(schema as Schema.Codec<unknown>))(value), throughJson)
    : Option.none()
)

const jsonSchemaOf = Option.liftThrowable((schema: Schema.Constraint) => {
  const { definitions, schema: root } = Schema.toJsonSchemaDocument(schema)
  return Record.isEmptyRecord(definitions) ? root : { ...root, $defs: definitions }
})

/** Converts a value to JSON and back, because a schema may accept anything. Throws if JSON cannot represent the value. */
const throughJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value))
