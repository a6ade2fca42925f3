/** Schemas that a definition declares, with names for the OpenAPI document. */

import { Effect, Function, Schema, SchemaAST } from "effect"
import type { Graph, GraphEvent } from "../../core/graph/Graph.ts"
import { withoutRefinements } from "../../core/graph/refinements/refinements.ts"
import { schemaOf } from "../../core/graph/Store.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { maskRedacted } from "../../durable/encoding/redaction.ts"

/** Names a schema, unless it already has a name. */
export const named = (name: string, schema: Schema.Top): Schema.Top =>
  SchemaAST.resolveIdentifier(schema.ast) === undefined ? renamed(name, schema) : schema

const renamed = (name: string, schema: Schema.Top): Schema.Top =>
  schema.annotate({ identifier: name.replaceAll(/[^\w.-]/g, "_") })

/** Names the schema of a payload, and leaves its rules to `atDoor`. The type of the group ensures that the payload has one. */
export const declared = (name: string, payload: PayloadSchema): Schema.Top =>
  named(name, withoutRefinements(payload as Schema.Top))

/** Returns the payload schemas of all states and exits: the declared one, and one for display. */
const payloadsOf = Function.memoize(({ name: workflow, places }: Graph) => {
  const payloads = places.map(({ name, payload }) => {
    const given = declared(`${workflow}${name}`, payload)
    return [name, { given, shown: shownOf(given) }] as const
  })
  return new Map(payloads)
})

/** Returns a schema for display. If it hides something, it has another name. */
const shownOf = (given: Schema.Top): Schema.Top => {
  const shown = maskRedacted(given)
  const name = SchemaAST.resolveIdentifier(given.ast)
  return shown === given || name === undefined ? shown : renamed(`${name}Shown`, shown)
}

/** Returns the schemas for display of the stored events and the store of a run. */
export const dataFields = ({ cells, events, name }: Graph) => {
  const kept = events.flatMap(({ keep, name, payload }) => (keep ? [[name, payload] as const] : []))
  const store = Object.entries(cells).map(([key, cell]) => [key, schemaOf(cell)] as const)
  return { events: valuesOf(`${name}Events`, kept), store: valuesOf(`${name}Store`, store) }
}

/** Returns a schema for values by name. Each value may be missing. Servers of older releases send no values. */
const valuesOf = (name: string, schemas: ReadonlyArray<readonly [name: string, schema: PayloadSchema]>) => {
  // The type of the group ensures that these are schemas.
  const fields = schemas.map(
    ([name, schema]) => [name, Schema.optionalKey(shownOf(withoutRefinements(schema as Schema.Top)))] as const
  )
  return named(name, Schema.Struct(Object.fromEntries(fields))).pipe(Schema.withDecodingDefaultKey(Effect.succeed({})))
}

/** Returns the payload schema of an event, for display. */
export const shownEventOf = (graph: Graph, { name, payload }: GraphEvent): Schema.Top =>
  shownOf(declared(`${graph.name}${name}Event`, payload))

/** Returns the declared payload schema of a state or exit. */
export const payloadOf = (graph: Graph, place: string): Schema.Top => payloadsOf(graph).get(place)!.given

/** Returns the payload schema of a state or exit, for display. */
export const shownPayloadOf = (graph: Graph, place: string): Schema.Top => payloadsOf(graph).get(place)!.shown

/** Returns the schemas of the tags by name. Each tag of a run may be missing. */
export const tagFields = ({ tags }: Graph) =>
  Object.fromEntries(
    tags.map(({ name, schema }) => [name, Schema.optionalKey(withoutRefinements(Schema.make<Schema.Top>(schema.ast)))])
  )
