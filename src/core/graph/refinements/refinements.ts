/**
 * Detects and removes a schema's refinements: date bounds, and checks that call user code. A refinement can depend on
 * the time or on external state, so it might reject a stored value that was valid when written.
 *
 * All other checks count as the schema's structure. Only the structure affects the schema's fingerprint.
 */
import { Function, Predicate, Schema, SchemaAST } from "effect"
import { someReachable } from "../../base/graphSearch.ts"
import { withChanges } from "../../base/withChanges.ts"
import { childSchemas, mapMembers } from "../schemaTraversal.ts"
import { getRelaxedVariant } from "../standardSchema/convert.ts"

type AST = SchemaAST.AST
type Check = SchemaAST.Check<unknown>

const descriptiveSchemas = new WeakSet<AST>()

/**
 * Marks a schema as having no refinements. Used for schemas that we rebuild from another application's published
 * definition. Their checks never call user code.
 */
export const markAsDescriptive = (schema: Schema.Top): Schema.Top => {
  descriptiveSchemas.add(schema.ast)
  return schema
}

export const hasRefinements = (schema: Schema.Top): boolean => containsRefinement(schema.ast)

/**
 * Whether a record's key schema has a refinement. In that case, decoding silently drops the keys that fail the
 * refinement, instead of failing.
 */
export const hasRefinedRecordKeys = (schema: Schema.Top): boolean =>
  someReachable(
    schema.ast,
    nestedSchemas,
    (ast) => ast._tag === "Objects" && ast.indexSignatures.some(({ parameter }) => containsRefinement(parameter))
  )

/**
 * Returns a schema that still checks structure and applies transforms, but skips all refinements. Its JSON Schema is
 * unchanged.
 */
export const withoutRefinements: (schema: Schema.Top) => Schema.Top = Function.memoize((schema: Schema.Top) =>
  hasRefinements(schema) ? Schema.make<Schema.Top>(relax(schema.ast)) : schema
)

/**
 * Returns a schema that also accepts values that fail only a refinement. The original schema is tried first, because a
 * refinement may decide which member of a union matches.
 */
export const withOptionalRefinements = (schema: Schema.Top): Schema.Top =>
  hasRefinements(schema) ? Schema.Union([schema, withoutRefinements(schema)]) : schema

const containsRefinement: (ast: AST) => boolean = Function.memoize(
  (root: AST) =>
    !descriptiveSchemas.has(root) &&
    someReachable(
      root,
      nestedSchemas,
      (ast) => getRelaxedVariant(ast)?.() !== undefined || checksOf(ast).some(isRefinement)
    )
)

const checksOf = (ast: AST): ReadonlyArray<Check> => [
  ...(ast.checks ?? []),
  ...(("encodingChecks" in ast && ast.encodingChecks) || [])
]

const isRefinement = (check: Check): boolean => {
  const representation = check.annotations?.representation
  if (Predicate.hasProperty(representation, "id"))
    return !/^effect\/schema\/(?!.*Date$)/.test(String(representation.id))
  return check._tag === "Filter" || check.checks.some(isRefinement)
}

const nestedSchemas = (ast: AST): ReadonlyArray<AST> => (getRelaxedVariant(ast) === undefined ? childSchemas(ast) : [])

const relax: (ast: AST) => AST = Function.memoize((ast: AST): AST => {
  if (!containsRefinement(ast)) return ast
  const standard = getRelaxedVariant(ast)?.()
  const { checks, context, encoding } = ast
  if (standard !== undefined)
    return withChanges(standard, { annotations: ast.annotations, checks: disableRefinements(checks), context })
  const links = encoding?.map(({ to, transformation }) => new SchemaAST.Link(relax(to), transformation))
  return withChanges(mapMembers(ast, relax), {
    checks: disableRefinements(checks),
    // The cast is safe because `map` keeps the list non-empty.
    encoding: links as SchemaAST.Encoding | undefined,
    ...("encodingChecks" in ast && { encodingChecks: disableRefinements(ast.encodingChecks) })
  })
})

/**
 * Replaces each refinement with a check that always passes. Removing the refinements could lose the schema's
 * annotations, which Effect keeps on the last check.
 */
const disableRefinements = (checks: SchemaAST.Checks | undefined): SchemaAST.Checks | undefined =>
  checks && [disableIfRefinement(checks[0]), ...checks.slice(1).map(disableIfRefinement)]

const disableIfRefinement = (check: Check): Check => {
  if (!isRefinement(check)) return check
  return check._tag === "Filter"
    ? new SchemaAST.Filter(Function.constUndefined, check.annotations)
    : new SchemaAST.FilterGroup(disableRefinements(check.checks)!, check.annotations)
}
