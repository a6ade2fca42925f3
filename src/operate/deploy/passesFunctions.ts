/** Asks a Zod schema's own functions whether a run could have stored a string that one of its patterns rejects. */
import { Array, Equal, Function, Predicate, Result, SchemaIssue } from "effect"
import { tryOr } from "../../core/base/tryOr.ts"
import { getSourceSchema } from "../../core/graph/standardSchema/convert.ts"
import type { ForeignSchema } from "../../core/graph/standardSchema/safeCalls.ts"
import { decodeJson } from "../../core/graph/standardSchema/storedJson.ts"
import { type ZodCheck, zodRewriter } from "../../core/graph/standardSchema/zodRewriter.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"

/**
 * Whether the refinements accept each field that a pattern rejects, and the conversions leave it as it is. The other
 * fields don't count, because a large generated value almost always has one that a function rejects.
 */
export const passesFunctions = (schema: PayloadSchema, text: string): boolean =>
  tryOr(() => {
    const source = getSourceSchema(schema)
    if (source === undefined) return false
    const others = issuesOf(withoutPatterns(source) ?? source, text)
    const ofPatterns = Array.difference(issuesOf(source, text), others)
    return ofPatterns.length > 0 && !ofPatterns.some(({ path }) => others.some((other) => overlaps(path, other.path)))
  }, false)

type Path = ReadonlyArray<unknown>

const formatIssue = SchemaIssue.makeFormatterStandardSchemaV1()

const issuesOf = (schema: ForeignSchema, text: string): ReadonlyArray<{ message: string; path: Path }> =>
  Result.match(decodeJson(schema, JSON.parse(text)), {
    onSuccess: () => [],
    onFailure: (issue) => formatIssue(issue).issues.map(({ message, path = [] }) => ({ message, path }))
  })

const overlaps = (one: Path, other: Path): boolean => Array.zip(one, other).every(([a, b]) => a === b)

/** Turns off a Zod schema's patterns, because a pattern that fails can keep Zod from calling a refinement. */
const withoutPatterns = zodRewriter(({ check, checks = [] }) => {
  const others = checks.filter(({ _zod }) => _zod.def.check !== "string_format").map(rejectingChanges)
  if (check === "string_format") return { checks: others, when: Function.constFalse }
  return checks.length === 0 ? undefined : { checks: others }
})

/** Makes a conversion, such as `.trim()`, reject a value instead of changing it. Sluice never stores such a value. */
const rejectingChanges = (check: ZodCheck): ZodCheck => {
  const { constr, def } = check._zod
  if (!Predicate.hasProperty(def, "tx") || !Predicate.isFunction(def.tx)) return check
  const { tx } = def
  const copy = new constr(def)
  Object.assign(copy._zod, {
    check: ({ issues, value }: { readonly issues: Array<object>; readonly value: unknown }): void => {
      if (!Equal.equals(tx(value), value)) issues.push({ code: "custom", input: value, continue: true })
    }
  })
  return copy
}
