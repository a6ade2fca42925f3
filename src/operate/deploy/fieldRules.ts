/**
 * Records what the published copy of a Zod schema omits: the patterns of its strings, and where it has functions.
 *
 * The patterns cannot go into the copy itself. Migrations decode real runs with that copy, and would reject a stored
 * value that only a `.catch` had let through. So the published file has a separate table, which only the check reads.
 * The table comes from the schema's declaration and never from calling it, so unchanged code always gives the same one.
 */
import { Array, Equal, Function, type JsonSchema, Predicate, Record } from "effect"
import { tryOr } from "../../core/base/tryOr.ts"
import { getSourceSchema } from "../../core/graph/standardSchema/convert.ts"
import type { ForeignSchema } from "../../core/graph/standardSchema/safeCalls.ts"
import {
  describeZod,
  withoutReferences,
  type ZodOverrideContext
} from "../../core/graph/standardSchema/toJsonSchema.ts"
import type { ZodDefinition } from "../../core/graph/standardSchema/zodRewriter.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { isSelfContained } from "./closures.ts"
import { memberPaths, propertyPath } from "./fieldPaths.ts"
import { sourceHash } from "./sourceHash.ts"

/** A restriction on a string. Regular expressions are written as in source code, such as `/^ord_/i`. */
export interface StringRule {
  /** The name of a format that the library defines, such as `ulid`. Its `pattern` may change with the library. */
  readonly format?: string
  readonly pattern?: string
  /** The format's options, such as the `protocol` of a URL. */
  readonly [option: string]: unknown
}

/**
 * A function that the check cannot look into. A `codec` converts a value without changing its type. A refinement, or a
 * conversion such as `.trim()`, is recorded with the hash of its source, unless it uses outer variables, which can change
 * while that source stays the same. `other` is any other function, such as a `superRefine`, whose source Zod hides.
 */
export type FunctionKind = `source ${string}` | "catch" | "codec" | "other"

export type Rule = StringRule | FunctionKind

/** The rules of one schema, by the paths that `fieldPaths.ts` describes. */
export type FieldRules = Readonly<Record<string, ReadonlyArray<Rule>>>

export const isStringRule = (rule: Rule): rule is StringRule => !Predicate.isString(rule)

/** Lists each function of a schema with the path of its field. */
export const functionsIn = (rules: FieldRules): ReadonlyArray<readonly [path: string, kind: FunctionKind]> =>
  Object.entries(rules).flatMap(([path, list]) =>
    list.flatMap((rule) => (isStringRule(rule) ? [] : [[path, rule] as const]))
  )

const countFunctions = (rules: ReadonlyArray<Rule> | undefined, kind: FunctionKind): number =>
  (rules ?? []).filter((rule) => rule === kind).length

/** Whether the field at `path` still has this function, with the same source. */
export const keepsFunction = (before: FieldRules, now: FieldRules, path: string, kind: FunctionKind): boolean =>
  kind.startsWith("source ") && countFunctions(now[path], kind) >= countFunctions(before[path], kind)

/** Keeps each function's place, but not its hash, which only matters if a pattern changes too. */
export const withoutHashes = (rules: FieldRules): FieldRules =>
  Record.map(rules, (list) => list.map((rule) => (!isStringRule(rule) && rule.startsWith("source ") ? "other" : rule)))

export const stringRulesIn = (rules: FieldRules): ReadonlyArray<StringRule> =>
  Object.values(rules).flat().filter(isStringRule)

/** Pairs each old named format with the same format in `now`, if the library has since changed its pattern. */
export const redefinedFormats = (
  before: ReadonlyArray<StringRule>,
  now: ReadonlyArray<StringRule>
): ReadonlyArray<readonly [before: StringRule, now: StringRule]> =>
  before.flatMap((old) => {
    const twin = now.find((rule) => Equal.equals({ ...rule, pattern: "" }, { ...old, pattern: "" }))
    return old.format === undefined || twin === undefined || twin.pattern === old.pattern ? [] : [[old, twin] as const]
  })

export const toRegExp = (literal: string): RegExp => {
  const end = literal.lastIndexOf("/")
  const [source, flags] = [literal.slice(1, end), literal.slice(end + 1)]
  // The flags `g` and `y` would make a test depend on the previous one. With `y`, a match begins at the first character.
  return new RegExp(flags.includes("y") ? `^(?:${source})` : source, flags.replace(/[gy]/g, ""))
}

/** Returns the rules of a Standard Schema. An Effect schema has none, because its patterns are in its published copy. */
export const rulesOf = (schema: PayloadSchema): FieldRules => {
  const source = getSourceSchema(schema)
  return source === undefined ? {} : readRules(source)
}

type Node = JsonSchema.JsonSchema

type Found = ReadonlyArray<readonly [path: string, rule: Rule]>

const readRules = Function.memoize((source: ForeignSchema): FieldRules => {
  if (source._zod !== undefined)
    return byPath(collect(withoutReferences(source, { override: attachZodRules }), "", attachedRules))
  const patterns = collect(withoutReferences(source), "", ({ pattern }) =>
    Predicate.isString(pattern) ? [{ pattern: `/${pattern}/` }] : []
  )
  // The JSON Schema of another library shows neither a pattern's flags nor the functions around it.
  return patterns.length === 0 ? {} : byPath([["", "other"], ...patterns])
})

const byPath = (found: Found): FieldRules =>
  Record.map(
    Array.groupBy(found, ([path]) => path),
    (entries) => entries.map(([, rule]) => rule)
  )

const collect = (node: Node, path: string, read: (node: Node) => ReadonlyArray<Rule>): Found => {
  const child = (value: unknown, childPath: string) =>
    Predicate.isObject(value) ? collect(value, childPath, read) : []
  const { additionalProperties, allOf, items, prefixItems, properties, propertyNames, required } = node
  // A record whose keys are an enum lists them only as required.
  const fields = {
    ...Object.fromEntries(listOf(required).map((name) => [name, additionalProperties])),
    ...(Predicate.isObject(properties) && properties)
  }
  const members = membersOf(node).filter((member) => member !== node)
  const paths = memberPaths(path, members.map(typeOf))
  return [
    ...[node, ...nestedUnions(node)].flatMap(read).map((rule) => [path, rule] as const),
    ...members.flatMap((member, n) => child(member, paths[n]!)),
    ...listOf(allOf).flatMap((member) => child(member, path)),
    ...Object.entries(fields).flatMap(([name, field]) => child(field, propertyPath(path, name))),
    ...child(additionalProperties, `${path}.*`),
    ...child(propertyNames, `${path}{}`),
    ...listOf(prefixItems).flatMap((item, n) => child(item, `${path}[${n}]`)),
    ...child(items, `${path}[]`)
  ]
}

const listOf = (value: unknown): ReadonlyArray<unknown> => (Array.isArray(value) ? value : [])

const alternativesOf = ({ anyOf, oneOf }: Node): ReadonlyArray<Node> =>
  listOf(anyOf ?? oneOf).filter(Predicate.isObject)

const isUnion = (node: Node): boolean => alternativesOf(node).length > 0

const membersOf = (node: Node): ReadonlyArray<Node> =>
  isUnion(node) ? alternativesOf(node).flatMap(membersOf) : [node]

const nestedUnions = (node: Node): ReadonlyArray<Node> =>
  alternativesOf(node)
    .filter(isUnion)
    .flatMap((union) => [union, ...nestedUnions(union)])

/** An intersection has no `type`, but is made of objects. */
const typeOf = (node: Node): unknown =>
  "const" in node || "enum" in node ? "literal" : (node.type ?? ("allOf" in node ? "object" : undefined))

const rulePrefix = "sluice:"

/**
 * Each rule gets a key of its own, because Zod merges the JSON Schema of a wrapper with that of its inner schema.
 * Functions are numbered, so that the check notices if one of two refinements is gone.
 */
const attachZodRules = (context: ZodOverrideContext): void => {
  describeZod(context)
  const rules = zodRules(context.zodSchema)
  for (const [n, rule] of rules.entries()) {
    const key = isStringRule(rule) ? JSON.stringify(rule) : rule + countFunctions(rules.slice(0, n), rule)
    context.jsonSchema[rulePrefix + key] = rule
  }
}

const attachedRules = (node: Node): ReadonlyArray<Rule> =>
  // The cast is safe because only `attachZodRules` writes these keys.
  Object.entries(node).flatMap(([key, rule]) => (key.startsWith(rulePrefix) ? [rule as Rule] : []))

/** A Zod schema, or one of its checks. A string format is both. */
interface ZodNode {
  readonly _zod: { readonly def: Partial<ZodDefinition>; readonly pattern?: RegExp }
  readonly clone?: (definition: object) => ZodNode
}

const zodRules = (node: ZodNode): ReadonlyArray<Rule> => {
  const { def, pattern } = node._zod
  return [...typeRules(def, pattern), ...[node, ...(def.checks ?? [])].flatMap(checkRules)]
}

const typeRules = (def: Partial<ZodDefinition>, pattern: RegExp | undefined): ReadonlyArray<Rule> => {
  const typeAt = (side: "in" | "out") =>
    // The cast is safe because both sides of a pipe are schemas.
    (def[side] as ZodNode)._zod.def.type
  switch (def.type) {
    case "catch":
      return ["catch"]
    case "pipe":
      return [def.transform !== undefined && typeAt("in") === typeAt("out") ? "codec" : "other"]
    case "template_literal":
      return [{ pattern: String(pattern) }]
    case "date":
      return [{ format: "Date" }]
    case "bigint":
      return [{ format: "BigInt" }]
    default:
      return []
  }
}

const checkRules = (node: ZodNode): ReadonlyArray<Rule> => {
  const { check, fn, format, pattern, tx } = node._zod.def
  if (check === "custom" || check === "overwrite") return [bySource(fn ?? tx)]
  if (check === "property") return ["other"]
  if (check !== "string_format") return []
  if (format === "url") return [{ format, ...optionsOf(node) }]
  if (pattern === undefined) return ["other"]
  return [{ ...(hasLibraryPattern(node) && { format: String(format), ...optionsOf(node) }), pattern: String(pattern) }]
}

const bySource = (fn: unknown): FunctionKind =>
  Predicate.isFunction(fn) && isSelfContained(fn) ? `source ${sourceHash(String(fn))}` : "other"

/** Whether Zod chose the pattern, rather than the application, as in `z.email({ pattern })` or `z.stringFormat`. */
const hasLibraryPattern = (node: ZodNode): boolean => {
  const { def } = node._zod
  // Zod builds these like custom formats, so a copy would not get their pattern back.
  if (/^(hex|hostname|(md5|sha\d+)_\w+)$/.test(String(def.format))) return true
  const defaultPattern = tryOr(() => node.clone?.({ ...def, pattern: undefined })._zod.def.pattern, undefined)
  return String(defaultPattern) === String(def.pattern)
}

/** Omits options that are switched off, because a new release of Zod may add more of those. */
const optionsOf = ({ _zod: { def } }: ZodNode): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.entries(def).flatMap(([name, value]) => {
      if (["abort", "check", "coerce", "format", "pattern", "type"].includes(name)) return []
      if (value instanceof RegExp) return [[name, String(value)]]
      return value === true || Predicate.isString(value) || Predicate.isNumber(value) ? [[name, value]] : []
    })
  )
