/**
 * Recognises the schemas that judge a list only by its length and by each item alone. New items of such a list can be checked without the
 * others. Any form that is not known here gets the whole list, which is slower and always right.
 */
import { Predicate, Result, type Schema, SchemaAST } from "effect"
import { getSourceSchema } from "../../../core/graph/standardSchema/convert.ts"
import type { ForeignSchema } from "../../../core/graph/standardSchema/safeCalls.ts"

/** Smallest and largest number of items. */
export interface Bounds {
  readonly least: number
  readonly most: number
}

/** Returns the bounds of a list; `undefined` if the schema is no list, or has to see all items together. */
export const boundsOf = (schema: Schema.Top): Bounds | undefined => {
  const source = getSourceSchema(schema)
  if (source === undefined) return ofEffect(schema.ast)
  const read = { zod: "_zod" in source ? ofZod : ofZod3, valibot: ofValibot, arktype: ofArkType }[
    source["~standard"].vendor
  ]
  const bounds = Result.getOrUndefined(Result.try(() => read?.(source)))
  return together([bounds, ...(schema.ast.checks ?? []).map(ofEffectCheck)])
}

const between = (least: unknown = 0, most: unknown = Number.POSITIVE_INFINITY): Bounds | undefined =>
  typeof least === "number" && typeof most === "number" ? { least, most } : undefined

const together = (all: ReadonlyArray<Bounds | undefined>): Bounds | undefined =>
  all.reduce(
    (one, other) => one && other && between(Math.max(one.least, other.least), Math.min(one.most, other.most)),
    between()
  )

/** Reads a member of a schema. No library declares the types of these. */
const at = (node: unknown, ...path: ReadonlyArray<string>): unknown =>
  path.reduce((part, name) => (Predicate.hasProperty(part, name) ? part[name] : undefined), node)

const listAt = (node: unknown, name: string): ReadonlyArray<unknown> => [at(node, name) ?? []].flat()

const ofEffect = (ast: SchemaAST.AST): Bounds | undefined => {
  if (!SchemaAST.isArrays(ast) || ast.encoding !== undefined || at(ast, "encodingChecks") !== undefined)
    return undefined
  const { checks = [], elements, rest } = ast
  if (rest.length !== 1 || elements.some((element) => element !== rest[0])) return undefined
  return together([between(elements.length), ...checks.map(ofEffectCheck)])
}

const ofEffectCheck = ({ annotations }: SchemaAST.Check<unknown>): Bounds | undefined => {
  const given = (name: string) => at(annotations, "representation", "payload", name) ?? null
  return {
    "effect/schema/isMinLength": between(given("minLength")),
    "effect/schema/isMaxLength": between(0, given("maxLength")),
    "effect/schema/isBetweenLength": between(given("minimum"), given("maximum"))
  }[String(at(annotations, "representation", "id"))]
}

const ofZod = (schema: unknown): Bounds | undefined => {
  const def = at(schema, "_zod", "def")
  const type = String(at(def, "type"))
  const checks = listAt(def, "checks").map((check) => {
    const given = (name: string) => at(check, "_zod", "def", name) ?? null
    return { min_length: between(given("minimum")), max_length: between(0, given("maximum")) }[String(given("check"))]
  })
  if (type === "array") return together(checks)
  const isWrapper = /^(readonly|default|prefault|optional|nullable)$/.test(type)
  return isWrapper ? together([ofZod(at(def, "innerType")), ...checks]) : undefined
}

const ofZod3 = (schema: unknown): Bounds | undefined => {
  const def = at(schema, "_def")
  const type = String(at(def, "typeName"))
  if (/^Zod(Readonly|Default|Optional|Nullable)$/.test(type)) return ofZod3(at(def, "innerType"))
  if (type !== "ZodArray" || at(def, "exactLength") !== null) return undefined
  return between(at(def, "minLength", "value"), at(def, "maxLength", "value"))
}

const ofValibot = (schema: ForeignSchema): Bounds | undefined =>
  ofPipe("~run" in schema ? [schema] : hiddenPipe(schema))

const ofPipe = (pipe: ReadonlyArray<unknown>): Bounds | undefined => {
  const [first, ...actions] = pipe
  if (at(first, "pipe") !== undefined) return ofPipe([...listAt(first, "pipe"), ...actions])
  if (at(first, "fallback") !== undefined) return undefined
  const type = String(at(first, "type"))
  if (/^(optional|nullable|nullish)$/.test(type)) return ofPipe([at(first, "wrapped"), ...actions])
  return type === "array" ? together(actions.map(ofAction)) : undefined
}

const ofAction = (action: unknown): Bounds | undefined => {
  if (at(action, "kind") === "metadata") return between()
  const length = at(action, "requirement") ?? null
  return { min_length: between(length), max_length: between(0, length), non_empty: between(1), readonly: between() }[
    String(at(action, "type"))
  ]
}

/** Returns the steps of the schema within `toStandardJsonSchema`. The converter shows each one with the part of the document that it fills. */
const hiddenPipe = ({ "~standard": { jsonSchema } }: ForeignSchema): ReadonlyArray<unknown> => {
  const shown: Array<unknown> = []
  const show = (step: unknown) => void shown.push(step)
  const libraryOptions = { errorMode: "ignore", typeMode: "ignore", overrideSchema: show, overrideAction: show }
  const root = jsonSchema?.input({ target: "draft-07", libraryOptions })
  return shown
    .filter((step) => at(step, "jsonSchema") === root)
    .map((step) => at(step, "valibotSchema") ?? at(step, "valibotAction"))
}

const ofArkType = (schema: unknown): Bounds | undefined => {
  const inner = at(schema, "internal", "inner")
  const structure = at(inner, "structure", "inner")
  const isPlain =
    hasOnly(inner, ["proto", "structure", "minLength", "maxLength"]) &&
    hasOnly(structure, ["sequence"]) &&
    hasOnly(at(structure, "sequence", "inner"), ["variadic", "minVariadicLength"])
  return isPlain ? between(at(inner, "minLength", "rule"), at(inner, "maxLength", "rule")) : undefined
}

const hasOnly = (node: unknown, names: ReadonlyArray<string>): boolean =>
  Predicate.isObject(node) && Object.keys(node).every((name) => names.includes(name))
