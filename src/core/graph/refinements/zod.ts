/** Schemas of Zod 4 and `zod/mini` without their rules. */
import { Function } from "effect"
import type { Foreign } from "../standardSchema/safeCalls.ts"
import { type ZodCheck, type ZodDefinition, zodRewriter } from "../standardSchema/zodRewriter.ts"

const isRule = ({ type }: ZodDefinition, { _zod: { def } }: ZodCheck): boolean =>
  def.check === "custom" || (type === "date" && /^(greater|less)_than$/.test(def.check))

/** Whether a `z.stringFormat` was given a function. One that was given a regular expression has a `pattern`, and is structure. */
const isCustomFormat = ({ check, fn, pattern }: ZodDefinition): boolean =>
  check === "string_format" && fn !== undefined && pattern === undefined

/** Returns a schema without its rules; `undefined` if it has none. */
export const relaxedZod: (schema: Foreign) => Foreign | undefined = zodRewriter((def) => {
  const checks = def.checks?.filter((check) => !isRule(def, check)) ?? []
  if (isCustomFormat(def)) return { checks, fn: Function.constTrue }
  return checks.length < (def.checks?.length ?? 0) ? { checks } : undefined
})
