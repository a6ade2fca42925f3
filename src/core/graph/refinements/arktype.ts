/** Types of ArkType without their rules. */
import { Predicate } from "effect"
import type { Foreign } from "../standardSchema/safeCalls.ts"

interface Inner {
  readonly morphs?: ReadonlyArray<unknown>
  readonly meta?: { readonly keyword?: string }
}

type Node = Foreign & { transform(mapper: (kind: string, inner: Inner) => Inner | null): Node | null }

const isNode = (value: unknown): value is Node =>
  Predicate.hasProperty(value, "transform") && Predicate.isFunction(value.transform)

/** Returns a type without its rules; `undefined` if it has none. Only the node of a type can be rewritten. */
export const relaxedArkType = (schema: Foreign): Foreign | undefined => {
  const root = Predicate.hasProperty(schema, "internal") ? schema.internal : undefined
  if (!isNode(root)) return undefined
  let hasRules = false
  const relaxed = (node: Node): Node | null =>
    node.transform((kind, inner) => {
      if (isRule(kind, inner)) {
        hasRules = true
        return null
      }
      // `transform` does not enter the types of a pipe. Nothing remains of one that is only a rule.
      const morphs = inner.morphs?.flatMap((morph) => (isNode(morph) ? (relaxed(morph) ?? []) : [morph]))
      return morphs === undefined ? inner : { ...inner, morphs }
    })
  const result = relaxed(root)
  return hasRules && result !== null ? result : undefined
}

const isRule = (kind: string, { meta }: Inner): boolean =>
  kind === "before" || kind === "after" || (kind === "predicate" && meta?.keyword === undefined)
