/** Lists and replaces the schemas that are nested in an Effect schema. */
import { SchemaAST } from "effect"
import { withChanges } from "../base/withChanges.ts"

type AST = SchemaAST.AST

/** Returns the schemas that `ast` is encoded as, and those of its members. */
export const childSchemas = (ast: AST): ReadonlyArray<AST> => [
  ...(ast.encoding ?? []).map(({ to }) => to),
  ...membersOf(ast)
]

export const membersOf = (ast: AST): ReadonlyArray<AST> => {
  switch (ast._tag) {
    case "Declaration":
      return ast.typeParameters
    case "Arrays":
      return [...ast.elements, ...ast.rest]
    case "Objects":
      return [
        ...ast.propertySignatures.map(({ type }) => type),
        ...ast.indexSignatures.flatMap(({ parameter, type }) => [parameter, type])
      ]
    case "Union":
      return ast.types
    case "Suspend":
      return [ast.thunk()]
    default:
      return []
  }
}

/** Applies `f` to the schemas of the members of `ast`, but not to those that it is encoded as. `mapKeys` gets those of a record's keys. */
export const mapMembers = (ast: AST, f: (member: AST) => AST, mapKeys = f): AST => {
  switch (ast._tag) {
    case "Declaration":
      return withChanges(ast, { typeParameters: ast.typeParameters.map(f) })
    case "Arrays":
      return withChanges(ast, { elements: ast.elements.map(f), rest: ast.rest.map(f) })
    case "Objects":
      return withChanges(ast, {
        propertySignatures: ast.propertySignatures.map((property) => withChanges(property, { type: f(property.type) })),
        indexSignatures: ast.indexSignatures.map(
          ({ parameter, type }) => new SchemaAST.IndexSignature(mapKeys(parameter), f(type))
        )
      })
    case "Union":
      return withChanges(ast, { types: ast.types.map(f) })
    case "Suspend":
      return withChanges(ast, { thunk: () => f(ast.thunk()) })
    default:
      return ast
  }
}
