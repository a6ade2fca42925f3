/**
 * Rules of schemas. A rule is a check by a function of the program, or a bound of a date. Its answer may depend on the time or on the
 * world, and no fingerprint shows it. All other checks are part of the structure.
 */
import { Function, Predicate, Schema, SchemaAST } from "effect"
import { reaches } from "../../base/graphSearch.ts"
import { withChanges } from "../../base/withChanges.ts"
import { relaxedStandardOf } from "../standardSchema/convert.ts"

type AST = SchemaAST.AST
type Check = SchemaAST.Check<unknown>

const descriptions = new WeakSet<AST>()

/** Marks a schema that only describes the schema of another program. Its checks are not the rules of that program. */
export const asDescription = (schema: Schema.Top): Schema.Top => {
  descriptions.add(schema.ast)
  return schema
}

/** Whether a schema may have a rule. */
export const hasRules = (schema: Schema.Top): boolean => isRuled(schema.ast)

/** Whether a rule selects the keys of a record. It refuses nothing then: the record drops the other keys. */
export const selectsKeys = (schema: Schema.Top): boolean =>
  reaches(
    schema.ast,
    partsOf,
    (ast) => ast._tag === "Objects" && ast.indexSignatures.some(({ parameter }) => isRuled(parameter))
  )

/** Returns a schema that checks the structure and converts, and asks no rule. It has the same JSON Schema. */
export const withoutRules: (schema: Schema.Top) => Schema.Top = Function.memoize((schema: Schema.Top) =>
  hasRules(schema) ? Schema.make<Schema.Top>(relaxed(schema.ast)) : schema
)

/** Returns a schema that also takes what only its rules refuse. The whole schema comes first, as a rule may choose a member of a union. */
export const orWithoutRules = (schema: Schema.Top): Schema.Top =>
  hasRules(schema) ? Schema.Union([schema, withoutRules(schema)]) : schema

const isRuled: (ast: AST) => boolean = Function.memoize(
  (root: AST) =>
    !descriptions.has(root) &&
    reaches(root, partsOf, (ast) => relaxedStandardOf(ast)?.() !== undefined || checksOf(ast).some(isRule))
)

const checksOf = (ast: AST): ReadonlyArray<Check> => [
  ...(ast.checks ?? []),
  ...(("encodingChecks" in ast && ast.encodingChecks) || [])
]

const isRule = (check: Check): boolean => {
  const representation = check.annotations?.representation
  if (Predicate.hasProperty(representation, "id"))
    return !/^effect\/schema\/(?!.*Date$)/.test(String(representation.id))
  return check._tag === "Filter" || check.checks.some(isRule)
}

const partsOf = (ast: AST): ReadonlyArray<AST> =>
  relaxedStandardOf(ast) === undefined ? [...(ast.encoding ?? []).map(({ to }) => to), ...childrenOf(ast)] : []

const childrenOf = (ast: AST): ReadonlyArray<AST> => {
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

const relaxed: (ast: AST) => AST = Function.memoize((ast: AST): AST => {
  if (!isRuled(ast)) return ast
  const standard = relaxedStandardOf(ast)?.()
  const { checks, context, encoding } = ast
  if (standard !== undefined)
    return withChanges(standard, { annotations: ast.annotations, checks: passing(checks), context })
  const links = encoding?.map(({ to, transformation }) => new SchemaAST.Link(relaxed(to), transformation))
  return withChanges(withRelaxedChildren(ast), {
    checks: passing(checks),
    // The list is as long as before.
    encoding: links as SchemaAST.Encoding | undefined,
    ...("encodingChecks" in ast && { encodingChecks: passing(ast.encodingChecks) })
  })
})

const withRelaxedChildren = (ast: AST): AST => {
  switch (ast._tag) {
    case "Declaration":
      return withChanges(ast, { typeParameters: ast.typeParameters.map(relaxed) })
    case "Arrays":
      return withChanges(ast, { elements: ast.elements.map(relaxed), rest: ast.rest.map(relaxed) })
    case "Objects":
      return withChanges(ast, {
        propertySignatures: ast.propertySignatures.map((one) => withChanges(one, { type: relaxed(one.type) })),
        indexSignatures: ast.indexSignatures.map(
          ({ parameter, type }) => new SchemaAST.IndexSignature(relaxed(parameter), relaxed(type))
        )
      })
    case "Union":
      return withChanges(ast, { types: ast.types.map(relaxed) })
    case "Suspend":
      return withChanges(ast, { thunk: () => relaxed(ast.thunk()) })
    default:
      return ast
  }
}

/** Lets every value pass the rules of a list. They stay in it, because the last check has the annotations of its schema. */
const passing = (checks: SchemaAST.Checks | undefined): SchemaAST.Checks | undefined =>
  checks && [pass(checks[0]), ...checks.slice(1).map(pass)]

const pass = (check: Check): Check => {
  if (!isRule(check)) return check
  return check._tag === "Filter"
    ? new SchemaAST.Filter(Function.constUndefined, check.annotations)
    : new SchemaAST.FilterGroup(passing(check.checks)!, check.annotations)
}
