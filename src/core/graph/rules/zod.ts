/** Schemas of Zod 4 and `zod/mini` without their rules. */
import type { Foreign } from "../standard/library.ts"
import { type ZodCheck, type ZodDefinition, zodRewriter } from "../standard/zodRewriter.ts"

const isRule = ({ type }: ZodDefinition, { _zod: { def } }: ZodCheck): boolean =>
  def.check === "custom" || (type === "date" && /^(greater|less)_than$/.test(def.check))

/** Returns a schema without its rules; `undefined` if it has none. */
export const relaxedZod: (schema: Foreign) => Foreign | undefined = zodRewriter((def) =>
  def.checks?.some((check) => isRule(def, check))
    ? { checks: def.checks.filter((check) => !isRule(def, check)) }
    : undefined
)
