/**
 * Finds the places where an Effect schema allows both `null` and `undefined`, but JSON has only `null`. In most ORMs,
 * that would turn "keep this column" into "clear it". We report them at start-up, because rejecting the value would
 * block only the runs with rare data, and only after their side effects.
 */
import { Function, type Schema, SchemaAST } from "effect"
import { getRelaxedVariant } from "../../core/graph/standardSchema/convert.ts"

/** A member with a transformation does not count, because the transformation decides what is stored. */
const allows = (ast: SchemaAST.AST, tag: "Null" | "Undefined"): boolean =>
  ast.encoding === undefined &&
  (ast._tag === tag || (SchemaAST.isUnion(ast) && ast.types.some((type) => allows(type, tag))))

/** Returns paths such as `.lines[].coupon`. The path of the whole value is empty. */
export const findNullishPaths = Function.memoize((schema: Schema.Top): ReadonlyArray<string> => {
  const paths = new Set<string>()
  const seen = new Set<SchemaAST.AST>()
  /** `isExempt` is set where `undefined` is stored by omitting a key, or where a transformation decides what it means. */
  const visit = (ast: SchemaAST.AST, path: string, isExempt: boolean): void => {
    // A Standard Schema checks each value as it is stored.
    if (getRelaxedVariant(ast) !== undefined) return
    if (ast.encoding !== undefined) {
      visit(ast.encoding.at(-1)!.to, path, true)
      return
    }
    if (!isExempt && allows(ast, "Null") && allows(ast, "Undefined")) paths.add(path)
    if (seen.has(ast)) return
    seen.add(ast)
    switch (ast._tag) {
      case "Suspend":
        visit(ast.thunk(), path, isExempt)
        return
      case "Union":
        for (const member of ast.types) visit(member, path, true)
        return
      case "Arrays":
        for (const item of [...ast.elements, ...ast.rest]) visit(item, `${path}[]`, false)
        return
      case "Objects":
        for (const { name, type } of ast.propertySignatures)
          visit(type, `${path}.${String(name)}`, SchemaAST.isOptional(type))
        for (const { type } of ast.indexSignatures) visit(type, `${path}[]`, true)
        return
      case "Declaration":
        for (const parameter of ast.typeParameters) visit(parameter, path, false)
    }
  }
  visit(schema.ast, "", false)
  return [...paths]
})
