/** Removes refinements (custom checks and date bounds) from Zod 4 and `zod/mini` schemas. */
import { Function } from "effect"
import type { ForeignSchema } from "../standardSchema/safeCalls.ts"
import { type ZodCheck, type ZodDefinition, zodRewriter } from "../standardSchema/zodRewriter.ts"

const isRefinement = ({ type }: ZodDefinition, { _zod: { def } }: ZodCheck): boolean =>
  def.check === "custom" || (type === "date" && /^(greater|less)_than$/.test(def.check))

/**
 * Whether this is a `z.stringFormat` with a custom function. A format made from a regular expression has a `pattern`,
 * and does not count as a refinement.
 */
const isCustomFormat = ({ check, fn, pattern }: ZodDefinition): boolean =>
  check === "string_format" && fn !== undefined && pattern === undefined

/** Returns `undefined` if the schema has no refinements to remove. */
export const relaxZod: (schema: ForeignSchema) => ForeignSchema | undefined = zodRewriter((def) => {
  const checks = def.checks?.filter((check) => !isRefinement(def, check)) ?? []
  if (isCustomFormat(def)) return { checks, fn: Function.constTrue }
  return checks.length < (def.checks?.length ?? 0) ? { checks } : undefined
})
