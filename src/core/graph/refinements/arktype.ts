/** Removes refinements (custom predicates and date bounds) from ArkType schemas. */
import { Predicate } from "effect"
import type { ForeignSchema } from "../standardSchema/safeCalls.ts"

interface Inner {
  readonly morphs?: ReadonlyArray<unknown>
  readonly meta?: { readonly keyword?: string }
}

type Node = ForeignSchema & { transform(mapper: (kind: string, inner: Inner) => Inner | null): Node | null }

const isNode = (value: unknown): value is Node =>
  Predicate.hasProperty(value, "transform") && Predicate.isFunction(value.transform)

/**
 * Removes a schema's refinements, or returns `undefined` if it has none. ArkType only offers `transform` on the
 * schema's `internal` node.
 */
export const relaxArkType = (schema: ForeignSchema): ForeignSchema | undefined => {
  const root = Predicate.hasProperty(schema, "internal") ? schema.internal : undefined
  if (!isNode(root)) return undefined
  let hasRefinements = false
  const relax = (node: Node): Node | null =>
    node.transform((kind, inner) => {
      if (isRefinement(kind, inner)) {
        hasRefinements = true
        return null
      }
      // `transform` does not descend into the types passed to `.pipe`, so we recurse ourselves. A piped type that
      // consists only of refinements is dropped.
      const morphs = inner.morphs?.flatMap((morph) => (isNode(morph) ? (relax(morph) ?? []) : [morph]))
      return morphs === undefined ? inner : { ...inner, morphs }
    })
  const result = relax(root)
  return hasRefinements && result !== null ? result : undefined
}

const isRefinement = (kind: string, { meta }: Inner): boolean =>
  kind === "before" || kind === "after" || (kind === "predicate" && meta?.keyword === undefined)
