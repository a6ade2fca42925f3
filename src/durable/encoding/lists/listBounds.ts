/**
 * Recognises list schemas that only check the list's length and each item on its own, so that appended items can be
 * validated without the rest. Any schema that is not recognised validates the whole list, which is slower but always
 * correct.
 */
import { Predicate, Result, type Schema, SchemaAST } from "effect"
import { getSourceSchema } from "../../../core/graph/standardSchema/convert.ts"
import type { ForeignSchema } from "../../../core/graph/standardSchema/safeCalls.ts"

export interface ListBounds {
  readonly min: number
  readonly max: number
}

/**
 * Returns a list schema's length limits, or `undefined` if the schema is not a list or cannot validate each item on its
 * own.
 */
export const listBoundsOf = (schema: Schema.Top): ListBounds | undefined => {
  const source = getSourceSchema(schema)
  if (source === undefined) return effectBounds(schema.ast)
  const read = { zod: "_zod" in source ? zodBounds : zod3Bounds, valibot: valibotBounds, arktype: arkTypeBounds }[
    source["~standard"].vendor
  ]
  const bounds = Result.getOrUndefined(Result.try(() => read?.(source)))
  return intersectBounds([bounds, ...(schema.ast.checks ?? []).map(effectCheckBounds)])
}

const between = (min: unknown = 0, max: unknown = Number.POSITIVE_INFINITY): ListBounds | undefined =>
  typeof min === "number" && typeof max === "number" ? { min, max } : undefined

const intersectBounds = (all: ReadonlyArray<ListBounds | undefined>): ListBounds | undefined =>
  all.reduce(
    (left, right) => left && right && between(Math.max(left.min, right.min), Math.min(left.max, right.max)),
    between()
  )

/** Reads a nested property of a schema's internals, for which the libraries publish no types. */
const getPath = (node: unknown, ...path: ReadonlyArray<string>): unknown =>
  path.reduce((part, name) => (Predicate.hasProperty(part, name) ? part[name] : undefined), node)

const getList = (node: unknown, name: string): ReadonlyArray<unknown> => [getPath(node, name) ?? []].flat()

const effectBounds = (ast: SchemaAST.AST): ListBounds | undefined => {
  if (!SchemaAST.isArrays(ast) || ast.encoding !== undefined || getPath(ast, "encodingChecks") !== undefined)
    return undefined
  const { checks = [], elements, rest } = ast
  if (rest.length !== 1 || elements.some((element) => element !== rest[0])) return undefined
  return intersectBounds([between(elements.length), ...checks.map(effectCheckBounds)])
}

const effectCheckBounds = ({ annotations }: SchemaAST.Check<unknown>): ListBounds | undefined => {
  const readOption = (name: string) => getPath(annotations, "representation", "payload", name) ?? null
  return {
    "effect/schema/isMinLength": between(readOption("minLength")),
    "effect/schema/isMaxLength": between(0, readOption("maxLength")),
    "effect/schema/isBetweenLength": between(readOption("minimum"), readOption("maximum"))
  }[String(getPath(annotations, "representation", "id"))]
}

const zodBounds = (schema: unknown): ListBounds | undefined => {
  const def = getPath(schema, "_zod", "def")
  const type = String(getPath(def, "type"))
  const checks = getList(def, "checks").map((check) => {
    const readOption = (name: string) => getPath(check, "_zod", "def", name) ?? null
    return { min_length: between(readOption("minimum")), max_length: between(0, readOption("maximum")) }[
      String(readOption("check"))
    ]
  })
  if (type === "array") return intersectBounds(checks)
  const isWrapper = /^(readonly|default|prefault|optional|nullable)$/.test(type)
  return isWrapper ? intersectBounds([zodBounds(getPath(def, "innerType")), ...checks]) : undefined
}

const zod3Bounds = (schema: unknown): ListBounds | undefined => {
  const def = getPath(schema, "_def")
  const type = String(getPath(def, "typeName"))
  if (/^Zod(Readonly|Default|Optional|Nullable)$/.test(type)) return zod3Bounds(getPath(def, "innerType"))
  if (type !== "ZodArray" || getPath(def, "exactLength") !== null) return undefined
  return between(getPath(def, "minLength", "value"), getPath(def, "maxLength", "value"))
}

const valibotBounds = (schema: ForeignSchema): ListBounds | undefined =>
  valibotPipeBounds("~run" in schema ? [schema] : recoverValibotPipe(schema))

const valibotPipeBounds = (pipe: ReadonlyArray<unknown>): ListBounds | undefined => {
  const [first, ...actions] = pipe
  if (getPath(first, "pipe") !== undefined) return valibotPipeBounds([...getList(first, "pipe"), ...actions])
  if (getPath(first, "fallback") !== undefined) return undefined
  const type = String(getPath(first, "type"))
  if (/^(optional|nullable|nullish)$/.test(type)) return valibotPipeBounds([getPath(first, "wrapped"), ...actions])
  return type === "array" ? intersectBounds(actions.map(valibotActionBounds)) : undefined
}

const valibotActionBounds = (action: unknown): ListBounds | undefined => {
  if (getPath(action, "kind") === "metadata") return between()
  const length = getPath(action, "requirement") ?? null
  return { min_length: between(length), max_length: between(0, length), non_empty: between(1), readonly: between() }[
    String(getPath(action, "type"))
  ]
}

/**
 * Recovers the steps (the pipe) of a Valibot schema that `toStandardJsonSchema` has wrapped. Converting it to JSON
 * Schema passes each step to our override hooks, and we keep the steps of the top-level schema.
 */
const recoverValibotPipe = ({ "~standard": { jsonSchema } }: ForeignSchema): ReadonlyArray<unknown> => {
  const visitedSteps: Array<unknown> = []
  const collectStep = (step: unknown) => void visitedSteps.push(step)
  const libraryOptions = {
    errorMode: "ignore",
    typeMode: "ignore",
    overrideSchema: collectStep,
    overrideAction: collectStep
  }
  const root = jsonSchema?.input({ target: "draft-07", libraryOptions })
  return visitedSteps
    .filter((step) => getPath(step, "jsonSchema") === root)
    .map((step) => getPath(step, "valibotSchema") ?? getPath(step, "valibotAction"))
}

const arkTypeBounds = (schema: unknown): ListBounds | undefined => {
  const inner = getPath(schema, "internal", "inner")
  const structure = getPath(inner, "structure", "inner")
  const isPlain =
    hasOnly(inner, ["proto", "structure", "minLength", "maxLength"]) &&
    hasOnly(structure, ["sequence"]) &&
    hasOnly(getPath(structure, "sequence", "inner"), ["variadic", "minVariadicLength"])
  return isPlain ? between(getPath(inner, "minLength", "rule"), getPath(inner, "maxLength", "rule")) : undefined
}

const hasOnly = (node: unknown, names: ReadonlyArray<string>): boolean =>
  Predicate.isObject(node) && Object.keys(node).every((name) => names.includes(name))
