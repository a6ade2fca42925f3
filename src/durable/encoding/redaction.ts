/** Hides the `Redacted` values in payloads before they are shown over HTTP, in the dashboard or in the CLI. */

import { Function, Predicate, Redacted, Schema, SchemaAST, SchemaGetter } from "effect"
import { someReachable } from "../../core/base/graphSearch.ts"
import { redactedPlaceholder } from "../../core/base/secrets.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { withoutRefinements } from "../../core/graph/refinements/refinements.ts"
import { schemaOf } from "../../core/graph/Store.ts"
import { membersOf } from "../../core/graph/schemaTraversal.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"

export { redactedPlaceholder }

/**
 * Returns an equivalent schema that encodes each `Redacted` value as `<redacted>` instead of in clear text. Decoding
 * produces `Redacted` values that cannot be unwrapped.
 */
export const maskRedacted = <S extends Schema.Top>(schema: S): S =>
  // The cast is safe because only the encoding changes, not the decoded type.
  containsRedacted(schema.ast) ? (Schema.make(mask(schema.ast)) as unknown as S) : schema

export const hasRedacted = (schema: PayloadSchema): boolean => Schema.isSchema(schema) && containsRedacted(schema.ast)

/** Listings only include payloads with up to this many characters of JSON. Longer ones must be fetched separately. */
export const maxListedPayloadLength = 2048

/** Returns a function that serializes a state's payload for display, with `Redacted` values hidden. */
export const payloadWriter = Function.memoize(({ places }: Graph) => writerOf(places))

export const eventWriter = Function.memoize(({ events }: Graph) => writerOf(events))

export const storeWriter = Function.memoize(({ cells }: Graph) =>
  writerOf(Object.entries(cells).map(([name, cell]) => ({ name, payload: schemaOf(cell) })))
)

const writerOf = (named: ReadonlyArray<{ readonly name: string; readonly payload: PayloadSchema }>) => {
  const schemas = new Map(named.map(({ name, payload }) => [name, payload]))
  return (name: string, payload: unknown): string => maskedWriter(schemas.get(name)!)(payload)
}

/**
 * Returns a function that serializes values for display, with `Redacted` values hidden. The JSON is never read back, so
 * it may lose data.
 */
export const maskedWriter = Function.memoize((schema: PayloadSchema) => {
  // The casts are safe because `Durable.layer` only accepts real schemas that need no services.
  const encode = Schema.encodeUnknownSync(
    Schema.toCodecJson(maskRedacted(withoutRefinements(schema as Schema.Top) as Schema.Codec<unknown, unknown>))
  )
  return (value: unknown): string => JSON.stringify(encode(value))
})

const Hidden = Schema.declare(Redacted.isRedacted, {
  expected: "Redacted",
  toCodecJson: () =>
    Schema.link<Redacted.Redacted<unknown>>()(Schema.Literal(redactedPlaceholder), {
      decode: SchemaGetter.transform(() => {
        const value = Redacted.make(undefined)
        Redacted.wipeUnsafe(value)
        return value
      }),
      encode: SchemaGetter.transform((): typeof redactedPlaceholder => redactedPlaceholder)
    })
})

const isRedacted = ({ annotations }: SchemaAST.AST): boolean =>
  Predicate.hasProperty(annotations?.representation, "id") && annotations.representation.id === "effect/schema/Redacted"

const containsRedacted = (ast: SchemaAST.AST): boolean => someReachable(ast, membersOf, isRedacted)

/**
 * Replaces the `Redacted` nodes of a schema with `Hidden`. The nodes around them lose their own encodings and checks,
 * which might read the hidden value.
 */
const mask = Function.memoize((ast: SchemaAST.AST): SchemaAST.AST => {
  if (!containsRedacted(ast)) return ast
  const { annotations, context } = ast
  const rest = [annotations, undefined, undefined, context] as const
  switch (ast._tag) {
    case "Declaration":
      return isRedacted(ast)
        ? new SchemaAST.Declaration([], Hidden.ast.run, Hidden.ast.annotations, undefined, undefined, context)
        : new SchemaAST.Declaration(ast.typeParameters.map(mask), ast.run, ...rest)
    case "Arrays":
      return new SchemaAST.Arrays(ast.isMutable, ast.elements.map(mask), ast.rest.map(mask), ...rest)
    case "Objects": {
      const { indexSignatures, propertySignatures } = ast
      const named = propertySignatures.map(({ name, type }) => new SchemaAST.PropertySignature(name, mask(type)))
      const others = indexSignatures.map(({ parameter, type }) => new SchemaAST.IndexSignature(parameter, mask(type)))
      return new SchemaAST.Objects(named, others, ...rest)
    }
    case "Union":
      return new SchemaAST.Union(ast.types.map(mask), ast.options, ...rest)
    case "Suspend":
      return new SchemaAST.Suspend(() => mask(ast.thunk()), ...rest)
    default:
      return ast
  }
})
