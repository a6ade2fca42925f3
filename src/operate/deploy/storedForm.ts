/** Form of a schema that a published file can contain: it has the codecs of Effect, and no function of the program. */

import { Predicate, Schema, SchemaAST } from "effect"
import { withChanges } from "../../core/base/withChanges.ts"
import { placeholderCheck } from "../../durable/versions/schemaPlaceholders.ts"

type AST = SchemaAST.AST

/** Codec that Effect exports. */
export interface NamedCodec {
  readonly name: string
  readonly ast: AST
}

/** Codecs of Effect. Those with more checks come first, because they may share their functions with others. */
const codecs: ReadonlyArray<NamedCodec> = Object.entries<unknown>(Schema)
  .flatMap(([name, value]) => (Schema.isSchema(value) && value.ast.encoding ? [{ name, ast: value.ast }] : []))
  .toSorted((one, other) => (other.ast.checks?.length ?? 0) - (one.ast.checks?.length ?? 0))

const codecOf = ({ _tag, checks, encoding }: AST): NamedCodec | undefined =>
  codecs.find(
    ({ ast }) =>
      ast._tag === _tag &&
      (ast.checks ?? []).every((check) => checks?.includes(check)) &&
      ast.encoding?.length === encoding?.length &&
      ast.encoding?.every(
        ({ to, transformation }, n) =>
          transformation === encoding?.[n]?.transformation && to.checks === encoding[n].to.checks
      )
  )

/** Stands for a function of the program, which may reject any value. */
const own = placeholderCheck()

/**
 * Returns a function that converts schemas. A conversion by the program becomes the schema of its encoded values, with a check that stands
 * for its function. `leaf` converts the codecs of Effect.
 */
export const makeStoredForm = (leaf: (ast: AST, codec: NamedCodec) => AST): ((ast: AST) => AST) => {
  const made = new WeakMap<AST, AST>()
  const form = (ast: AST): AST => {
    const known = made.get(ast) ?? make(ast)
    made.set(ast, known)
    return known
  }
  const make = (ast: AST): AST => {
    const last = ast.encoding?.at(-1)
    if (last === undefined) return withParts(ast, form)
    const codec = codecOf(ast)
    if (codec !== undefined) return leaf(ast, codec)
    const encoded = form(last.to)
    if (acceptsAll(ast, last.to) || SchemaAST.isSuspend(encoded)) return encoded
    return withChanges(encoded, { checks: [...(encoded.checks ?? []), own] })
  }
  return form
}

/** Returns the stored form of a schema. */
export const storedForm: (ast: AST) => AST = makeStoredForm((ast) => ast)

/** Whether a conversion only makes an instance of a class, or only adds a default. */
const acceptsAll = (ast: AST, encoded: AST): boolean => {
  if (ast.encoding?.length !== 1 || (SchemaAST.isDeclaration(ast) && ast.checks !== undefined)) return false
  if (SchemaAST.isDeclaration(ast)) return ast.typeParameters[0] === encoded
  const members = SchemaAST.isUnion(encoded) ? encoded.types : [encoded]
  const hasParts = SchemaAST.isObjects(ast) || SchemaAST.isArrays(ast) || SchemaAST.isUnion(ast)
  const isDefault = SchemaAST.isOptional(encoded) && !SchemaAST.isOptional(ast)
  return isDefault && !hasParts && members.some(({ _tag, checks }) => _tag === ast._tag && checks === ast.checks)
}

const withParts = (ast: AST, form: (ast: AST) => AST): AST => {
  switch (ast._tag) {
    case "Suspend":
      return withChanges(ast, { thunk: () => form(ast.thunk()) })
    case "Union":
      return withChanges(ast, { types: ast.types.map(form) })
    case "Arrays":
      return withChanges(ast, { elements: ast.elements.map(form), rest: ast.rest.map(form) })
    case "Objects":
      return withChanges(ast, {
        propertySignatures: ast.propertySignatures.map((one) => withChanges(one, { type: form(one.type) })),
        indexSignatures: ast.indexSignatures.map((one) => withChanges(one, { type: form(one.type) }))
      })
    case "Declaration": {
      if (Predicate.hasProperty(ast.annotations, "representation"))
        return withChanges(ast, { typeParameters: ast.typeParameters.map(form) })
      const { ast: json } = Schema.toCodecJson(Schema.make<Schema.Codec<unknown, unknown>>(ast))
      return json.encoding === undefined ? ast : withChanges(form(json), { context: ast.context })
    }
    default:
      return ast
  }
}
