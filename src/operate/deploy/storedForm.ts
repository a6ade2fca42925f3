/**
 * Reduces a schema to its "stored form", which describes the stored JSON without any of the application's code.
 * Effect's built-in codecs are preserved, but custom transformations are not, because a published file cannot contain
 * them.
 */

import { Function, Predicate, Schema, SchemaAST } from "effect"
import { withChanges } from "../../core/base/withChanges.ts"
import { mapMembers } from "../../core/graph/schemaTraversal.ts"
import { placeholderCheck } from "../../durable/versions/schemaPlaceholders.ts"

type AST = SchemaAST.AST

/** A built-in codec and its export name in `Schema`, such as `DateFromString`. */
export interface NamedCodec {
  readonly name: string
  readonly ast: AST
}

/**
 * All of Effect's built-in codecs. Several codecs can share one transformation, so the list is sorted by number of
 * checks, most first. A lookup then finds the most specific match.
 */
const builtInCodecs: ReadonlyArray<NamedCodec> = Object.entries<unknown>(Schema)
  .flatMap(([name, value]) => (Schema.isSchema(value) && value.ast.encoding ? [{ name, ast: value.ast }] : []))
  .toSorted((a, b) => (b.ast.checks?.length ?? 0) - (a.ast.checks?.length ?? 0))

const findBuiltInCodec = ({ _tag, checks, encoding }: AST): NamedCodec | undefined =>
  builtInCodecs.find(
    ({ ast }) =>
      ast._tag === _tag &&
      (ast.checks ?? []).every((check) => checks?.includes(check)) &&
      ast.encoding?.length === encoding?.length &&
      ast.encoding?.every(
        ({ to, transformation }, n) =>
          transformation === encoding?.[n]?.transformation && to.checks === encoding[n].to.checks
      )
  )

/** A check that stands in for a custom function of the application's schema. That function might reject any value. */
const customFunctionMarker = placeholderCheck()

/**
 * Returns a memoized function that strips the application's own code from a schema. Each custom transformation is
 * replaced by the schema of its encoded value, with `customFunctionMarker` added. Built-in codecs are passed to
 * `convertCodec`.
 */
export const makeStoredForm = (convertCodec: (ast: AST, codec: NamedCodec) => AST): ((ast: AST) => AST) => {
  const cache = new WeakMap<AST, AST>()
  const convert = (ast: AST): AST => {
    const result = cache.get(ast) ?? convertUncached(ast)
    cache.set(ast, result)
    return result
  }
  const convertUncached = (ast: AST): AST => {
    const last = ast.encoding?.at(-1)
    if (last === undefined) return mapChildren(ast, convert)
    const codec = findBuiltInCodec(ast)
    if (codec !== undefined) return convertCodec(ast, codec)
    const encoded = convert(last.to)
    if (acceptsAll(ast, last.to) || SchemaAST.isSuspend(encoded)) return encoded
    return withChanges(encoded, { checks: [...(encoded.checks ?? []), customFunctionMarker] })
  }
  return convert
}

/** Strips a schema's custom transformations, leaving Effect's built-in codecs as they are. */
export const storedForm: (ast: AST) => AST = makeStoredForm((ast) => ast)

/** Whether a transformation accepts every value, because it only constructs a class instance or fills in a default. */
const acceptsAll = (ast: AST, encoded: AST): boolean => {
  if (ast.encoding?.length !== 1 || (SchemaAST.isDeclaration(ast) && ast.checks !== undefined)) return false
  if (SchemaAST.isDeclaration(ast)) return ast.typeParameters[0] === encoded
  const members = SchemaAST.isUnion(encoded) ? encoded.types : [encoded]
  const hasChildren = SchemaAST.isObjects(ast) || SchemaAST.isArrays(ast) || SchemaAST.isUnion(ast)
  const isDefault = SchemaAST.isOptional(encoded) && !SchemaAST.isOptional(ast)
  return isDefault && !hasChildren && members.some(({ _tag, checks }) => _tag === ast._tag && checks === ast.checks)
}

const mapChildren = (ast: AST, convert: (ast: AST) => AST): AST => {
  if (SchemaAST.isDeclaration(ast) && !Predicate.hasProperty(ast.annotations, "representation")) {
    const { ast: json } = Schema.toCodecJson(Schema.make<Schema.Codec<unknown, unknown>>(ast))
    return json.encoding === undefined ? ast : withChanges(convert(json), { context: ast.context })
  }
  return mapMembers(ast, convert, Function.identity)
}
