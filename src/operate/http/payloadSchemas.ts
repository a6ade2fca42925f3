/**
 * Adapts a definition's schemas for HTTP: it names them for the OpenAPI document, and hides `Redacted` values in
 * responses.
 */

import { Function, Schema, SchemaAST } from "effect"
import type { Graph, GraphEvent } from "../../core/graph/Graph.ts"
import { withoutRefinements } from "../../core/graph/refinements/refinements.ts"
import { schemaOf } from "../../core/graph/Store.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { maskRedacted } from "../../durable/encoding/redaction.ts"

export const ensureNamed = (name: string, schema: Schema.Top): Schema.Top =>
  SchemaAST.resolveIdentifier(schema.ast) === undefined ? withName(name, schema) : schema

const withName = (name: string, schema: Schema.Top): Schema.Top =>
  schema.annotate({ identifier: name.replaceAll(/[^\w.-]/g, "_") })

/**
 * Names a payload's schema and strips its refinements, which `withValidatedValue` checks later. The cast is safe
 * because `Http.group` only accepts payloads with schemas.
 */
export const toEndpointSchema = (name: string, payload: PayloadSchema): Schema.Top =>
  ensureNamed(name, withoutRefinements(payload as Schema.Top))

const payloadSchemasByPlace = Function.memoize(({ name: workflow, places }: Graph) => {
  const payloads = places.map(({ name, payload }) => {
    const schema = toEndpointSchema(`${workflow}${name}`, payload)
    return [name, { given: schema, shown: toResponseSchema(schema) }] as const
  })
  return new Map(payloads)
})

/**
 * Returns a schema that masks `Redacted` values. If masking changes the schema, the result gets its own OpenAPI name.
 */
const toResponseSchema = (schema: Schema.Top): Schema.Top => {
  const masked = maskRedacted(schema)
  const name = SchemaAST.resolveIdentifier(schema.ast)
  return masked === schema || name === undefined ? masked : withName(`${name}Shown`, masked)
}

/** Returns the response schemas for a run's stored events and its store. */
export const dataFields = Function.memoize(({ cells, events, name }: Graph) => {
  const storedEvents = events.flatMap(({ keep, name, payload }) => (keep ? [[name, payload] as const] : []))
  const store = Object.entries(cells).map(([key, declaration]) => [key, schemaOf(declaration)] as const)
  return { events: makeOptionalStruct(`${name}Events`, storedEvents), store: makeOptionalStruct(`${name}Store`, store) }
})

/** Builds the schema of a response field whose properties are all optional. */
const makeOptionalStruct = (name: string, schemas: ReadonlyArray<readonly [name: string, schema: PayloadSchema]>) => {
  // The cast is safe because `Http.group` only accepts definitions with schemas.
  const fields = schemas.map(
    ([name, schema]) => [name, Schema.optionalKey(toResponseSchema(withoutRefinements(schema as Schema.Top)))] as const
  )
  return ensureNamed(name, Schema.Struct(Object.fromEntries(fields)))
}

export const eventResponseSchema = (graph: Graph, { name, payload }: GraphEvent): Schema.Top =>
  toResponseSchema(toEndpointSchema(`${graph.name}${name}Event`, payload))

export const requestPayloadSchema = (graph: Graph, place: string): Schema.Top =>
  payloadSchemasByPlace(graph).get(place)!.given

export const responsePayloadSchema = (graph: Graph, place: string): Schema.Top =>
  payloadSchemasByPlace(graph).get(place)!.shown

/** Returns each tag's schema as an optional field, because a run may lack any tag. */
export const tagFields = ({ tags }: Graph) =>
  Object.fromEntries(
    tags.map(({ name, schema }) => [name, Schema.optionalKey(withoutRefinements(Schema.make<Schema.Top>(schema.ast)))])
  )
