/**
 * Payloads without their `Redacted` values, for output over HTTP, on a page or on a command line.
 */

import { Function, Predicate, Redacted, Schema, SchemaAST, SchemaGetter } from "effect"
import { redactedPlaceholder } from "../../core/base/secrets.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { withoutRefinements } from "../../core/graph/refinements/refinements.ts"
import { schemaOf } from "../../core/graph/Store.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"

export { redactedPlaceholder }

/**
 * Returns a schema of the same values that encodes each `Redacted` value as `<redacted>`. Otherwise, the JSON would have these values in
 * clear text. Decoding returns `Redacted` values that cannot be opened.
 */
export const masked = <S extends Schema.Top>(schema: S): S =>
  // Only encodings change.
  hides(schema.ast) ? (Schema.make(mask(schema.ast)) as unknown as S) : schema

/** Whether the values of a schema contain a `Redacted` value. */
export const hasRedacted = (schema: PayloadSchema): boolean => Schema.isSchema(schema) && hides(schema.ast)

/** Longest JSON of a payload in a list, in characters. A longer payload has to be read separately. */
export const longestListed = 2048

/** Returns a function that writes payloads of a workflow as JSON without `Redacted` values. */
export const payloadWriter = Function.memoize(({ places }: Graph) => writerOf(places))

/** Returns the same function for payloads of events. */
export const eventWriter = Function.memoize(({ events }: Graph) => writerOf(events))

/** Returns the same function for values of a store. */
export const storeWriter = Function.memoize(({ cells }: Graph) =>
  writerOf(Object.entries(cells).map(([name, cell]) => ({ name, payload: schemaOf(cell) })))
)

const writerOf = (named: ReadonlyArray<{ readonly name: string; readonly payload: PayloadSchema }>) => {
  const schemas = new Map(named.map(({ name, payload }) => [name, payload]))
  return (name: string, payload: unknown): string => maskedWriter(schemas.get(name)!)(payload)
}

/** Returns a function that writes values as JSON for display. That JSON is never read, so it may lose data. */
export const maskedWriter = Function.memoize((schema: PayloadSchema) => {
  // The Layer has checked that the schema exists, and needs no services.
  const encode = Schema.encodeUnknownSync(
    Schema.toCodecJson(masked(withoutRefinements(schema as Schema.Top) as Schema.Codec<unknown, unknown>))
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

/** Whether the values of a schema contain a `Redacted` value. The schema may be recursive. */
const hides = (ast: SchemaAST.AST, seen = new Set<SchemaAST.AST>()): boolean => {
  if (seen.has(ast)) return false
  seen.add(ast)
  return isRedacted(ast) || partsOf(ast).some((part) => hides(part, seen))
}

const partsOf = (ast: SchemaAST.AST): ReadonlyArray<SchemaAST.AST> => {
  switch (ast._tag) {
    case "Declaration":
      return ast.typeParameters
    case "Arrays":
      return [...ast.elements, ...ast.rest]
    case "Objects":
      return [...ast.propertySignatures, ...ast.indexSignatures].map(({ type }) => type)
    case "Union":
      return ast.types
    case "Suspend":
      return [ast.thunk()]
    default:
      return []
  }
}

/**
 * Hides the `Redacted` values of a schema. A part that contains one loses its own encoding and its checks, because they might read the
 * hidden value.
 */
const mask = Function.memoize((ast: SchemaAST.AST): SchemaAST.AST => {
  if (!hides(ast)) return ast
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
