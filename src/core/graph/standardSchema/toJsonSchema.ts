/**
 * Gets the JSON Schema for a Standard Schema's input. The result is only a description and not a full validator,
 * because it lacks refinements and regex flags.
 */
import { type JsonSchema, Predicate, Record, Result } from "effect"
import type { ForeignSchema } from "./safeCalls.ts"
import type { ZodDefinition } from "./zodRewriter.ts"

type Node = JsonSchema.JsonSchema

export const bigintPattern = "^-?\\d+$"

/** What Zod passes to its `override` hook: one node of a schema, and the JSON Schema generated for it. */
export interface ZodOverrideContext {
  readonly jsonSchema: Node
  readonly zodSchema: { readonly _zod: { readonly def: ZodDefinition } }
}

/** Fills in the JSON Schema for Date, bigint and undefined, which JSON lacks, to match how Sluice serializes them. */
export const describeZod = ({ jsonSchema, zodSchema }: ZodOverrideContext): void => {
  const { type } = zodSchema._zod.def
  if (type === "date") Object.assign(jsonSchema, { type: "string", format: "date-time" })
  if (type === "bigint") Object.assign(jsonSchema, { type: "string", pattern: bigintPattern })
  if (type === "void" || type === "undefined") Object.assign(jsonSchema, { type: "null" })
}

/**
 * Options that make each library describe as much as it can, instead of throwing on types that JSON Schema cannot
 * express.
 */
const libraryOptions: Readonly<Record<string, Record<string, unknown>>> = {
  zod: { unrepresentable: "any", override: describeZod },
  valibot: {
    errorMode: "ignore",
    overrideSchema: ({ jsonSchema, valibotSchema }: { jsonSchema: Node; valibotSchema: { type: string } }) =>
      valibotSchema.type === "loose_object" ? { ...jsonSchema, additionalProperties: {} } : undefined
  },
  arktype: { fallback: ({ base }: { base: Node }) => base }
}

/** Asks the schema's library, such as Zod, for a JSON Schema. Returns `undefined` if it cannot generate one. */
export const generateJsonSchema = ({ "~standard": standard }: ForeignSchema, options?: object): Node | undefined =>
  Result.getOrUndefined(
    Result.try(() =>
      standard.jsonSchema?.input({
        target: "draft-2020-12",
        libraryOptions: { ...libraryOptions[standard.vendor], ...options }
      })
    )
  )

/** Applies `f` to each direct subschema of a JSON Schema node. */
export const mapChildren = (node: Node, f: (child: Node) => Node): Node => {
  const mapChild = (child: unknown): unknown =>
    Array.isArray(child) ? child.map(mapChild) : Predicate.isObject(child) ? f(child) : child
  return Record.map(node, (value, key) => {
    if (/^(properties|patternProperties|\$defs)$/.test(key) && Predicate.isObject(value))
      return Record.map(value, mapChild)
    return /^(items|prefixItems|additionalProperties|propertyNames|not|(all|any|one)Of)$/.test(key)
      ? mapChild(value)
      : value
  })
}

export const resolveReference = (root: Node, reference: string): unknown => {
  if (reference === "#") return root
  const name = reference.replace("#/$defs/", "").replaceAll("~1", "/").replaceAll("~0", "~")
  return Predicate.hasProperty(root.$defs, name) ? root.$defs[name] : undefined
}

/** Without a limit, inlining mutually recursive schemas could grow exponentially. */
const maxInlinedReferences = 1000

/**
 * Returns a self-contained JSON Schema that can be embedded in another document. The result is also used to detect
 * schema changes, so it must be stable. It therefore omits defaults, which may be computed, and format patterns, which
 * differ between library versions.
 */
export const toJsonSchema = (schema: ForeignSchema): Node => {
  const stripUnstable = ({ default: _, ...node }: Node): Node =>
    mapChildren("format" in node ? Record.remove(node, "pattern") : node, stripUnstable)
  return stripUnstable(withoutReferences(schema))
}

/** Generates a JSON Schema and inlines every `$ref`. A recursive reference becomes "any value". */
export const withoutReferences = (schema: ForeignSchema, options?: object): Node => {
  const root = generateJsonSchema(schema, options) ?? {}
  let inlinedCount = 0
  const inline = (node: Node, enclosingRefs: ReadonlyArray<string>): Node => {
    const { $defs, $id, $ref, $schema, ...rest } = node
    const inlined = mapChildren(rest, (child) => inline(child, enclosingRefs))
    if (!Predicate.isString($ref) || enclosingRefs.includes($ref) || inlinedCount++ >= maxInlinedReferences)
      return inlined
    const target = resolveReference(root, $ref)
    return Predicate.isObject(target) ? { ...inline(target, [...enclosingRefs, $ref]), ...inlined } : inlined
  }
  return inline(root, ["#"])
}
