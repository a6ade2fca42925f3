/** Removes refinements (custom checks and date bounds) from Zod 3 schemas. */
import { Function } from "effect"
import { someReachable } from "../../base/graphSearch.ts"
import type { ForeignSchema } from "../standardSchema/safeCalls.ts"
import { childrenOf, copyNode, type Definition, isNode, type Node } from "../standardSchema/zod3Nodes.ts"

/** Returns `undefined` if the schema has no refinements to remove. */
export const relaxZod3 = (schema: ForeignSchema): ForeignSchema | undefined =>
  isNode(schema) && containsRefinement(schema) ? relax(schema) : undefined

/**
 * Zod 3 implements `z.custom` as a refinement of `z.any()`. We return false for `z.custom`, because removing that
 * refinement would leave no validation at all.
 */
const isRefinement = ({ effect, schema }: Definition): boolean =>
  effect?.type === "refinement" && schema?._def.typeName !== "ZodAny"

const isBoundedDate = ({ checks = [], typeName }: Definition): boolean => typeName === "ZodDate" && checks.length > 0

const containsRefinement = (root: Node): boolean =>
  someReachable(root, childrenOf, ({ _def }) => isRefinement(_def) || isBoundedDate(_def))

const relax: (node: Node) => Node = Function.memoize((node: Node): Node => {
  if (!containsRefinement(node)) return node
  const { _def: def } = node
  if (def.schema !== undefined && isRefinement(def)) return relax(def.schema)
  return copyNode(node, relax, isBoundedDate(def) ? { checks: [] } : {})
})
