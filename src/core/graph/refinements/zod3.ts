/** Schemas of Zod 3 without their rules. */
import { Function } from "effect"
import { reaches } from "../../base/graphSearch.ts"
import type { Foreign } from "../standardSchema/safeCalls.ts"
import { copyOf, type Definition, isNode, type Node, partsOf } from "../standardSchema/zod3Nodes.ts"

/** Returns a schema without its rules; `undefined` if it has none. */
export const relaxedZod3 = (schema: Foreign): Foreign | undefined =>
  isNode(schema) && isRuled(schema) ? relaxed(schema) : undefined

/** A refinement of `z.any()` is `z.custom`, which is all the structure that its values have. */
const isRefinement = ({ effect, schema }: Definition): boolean =>
  effect?.type === "refinement" && schema?._def.typeName !== "ZodAny"

const isBoundedDate = ({ checks = [], typeName }: Definition): boolean => typeName === "ZodDate" && checks.length > 0

const isRuled = (root: Node): boolean => reaches(root, partsOf, ({ _def }) => isRefinement(_def) || isBoundedDate(_def))

const relaxed: (node: Node) => Node = Function.memoize((node: Node): Node => {
  if (!isRuled(node)) return node
  const { _def: def } = node
  if (def.schema !== undefined && isRefinement(def)) return relaxed(def.schema)
  return copyOf(node, relaxed, isBoundedDate(def) ? { checks: [] } : {})
})
