/** JSON Schema of the input of a Standard Schema. It only describes: it lacks refinements, and the flags of patterns. */
import { type JsonSchema, Predicate, Record, Result } from "effect"
import type { Foreign } from "./safeCalls.ts"
import type { ZodDefinition } from "./zodRewriter.ts"

type Node = JsonSchema.JsonSchema

/** Pattern of a stored bigint. */
export const digits = "^-?\\d+$"

/** A part of a schema of Zod, with its description. */
export interface ZodPart {
  readonly jsonSchema: Node
  readonly zodSchema: { readonly _zod: { readonly def: ZodDefinition } }
}

/** Describes the stored forms of the types that JSON lacks. */
export const describeZod = ({ jsonSchema, zodSchema }: ZodPart): void => {
  const { type } = zodSchema._zod.def
  if (type === "date") Object.assign(jsonSchema, { type: "string", format: "date-time" })
  if (type === "bigint") Object.assign(jsonSchema, { type: "string", pattern: digits })
  if (type === "void" || type === "undefined") Object.assign(jsonSchema, { type: "null" })
}

/** Options by which each library describes what it can, and does not throw for the rest. */
const libraryOptions: Readonly<Record<string, Record<string, unknown>>> = {
  zod: { unrepresentable: "any", override: describeZod },
  valibot: {
    errorMode: "ignore",
    overrideSchema: ({ jsonSchema, valibotSchema }: { jsonSchema: Node; valibotSchema: { type: string } }) =>
      valibotSchema.type === "loose_object" ? { ...jsonSchema, additionalProperties: {} } : undefined
  },
  arktype: { fallback: ({ base }: { base: Node }) => base }
}

/** Returns the document of the library; `undefined` if it makes none. */
export const documentOf = ({ "~standard": standard }: Foreign, options?: object): Node | undefined =>
  Result.getOrUndefined(
    Result.try(() =>
      standard.jsonSchema?.input({
        target: "draft-2020-12",
        libraryOptions: { ...libraryOptions[standard.vendor], ...options }
      })
    )
  )

/** Applies a function to the schemas directly within a schema. */
export const mapChildren = (node: Node, f: (child: Node) => Node): Node => {
  const each = (child: unknown): unknown =>
    Array.isArray(child) ? child.map(each) : Predicate.isObject(child) ? f(child) : child
  return Record.map(node, (part, key) => {
    if (/^(properties|patternProperties|\$defs)$/.test(key) && Predicate.isObject(part)) return Record.map(part, each)
    return /^(items|prefixItems|additionalProperties|propertyNames|not|(all|any|one)Of)$/.test(key) ? each(part) : part
  })
}

/** Returns the part of a document that a reference names. */
export const targetOf = (root: Node, reference: string): unknown => {
  if (reference === "#") return root
  const name = reference.replace("#/$defs/", "").replaceAll("~1", "/").replaceAll("~0", "~")
  return Predicate.hasProperty(root.$defs, name) ? root.$defs[name] : undefined
}

/** Number of references that one description replaces. Schemas that contain each other could otherwise grow exponentially. */
const mostReferences = 1000

/**
 * Returns a description that can be part of another document. It is also the fingerprint of the schema. So it has no defaults, which may be
 * computed, and no patterns for formats, which change with the library.
 */
export const descriptionOf = (schema: Foreign): Node => {
  const steady = ({ default: _, ...node }: Node): Node =>
    mapChildren("format" in node ? Record.remove(node, "pattern") : node, steady)
  return steady(withoutReferences(schema))
}

/** Returns the document of the library without references. Where a schema contains itself, it allows any value. */
export const withoutReferences = (schema: Foreign, options?: object): Node => {
  const root = documentOf(schema, options) ?? {}
  let replaced = 0
  const inline = (node: Node, within: ReadonlyArray<string>): Node => {
    const { $defs, $id, $ref, $schema, ...rest } = node
    const own = mapChildren(rest, (child) => inline(child, within))
    if (!Predicate.isString($ref) || within.includes($ref) || replaced++ >= mostReferences) return own
    const target = targetOf(root, $ref)
    return Predicate.isObject(target) ? { ...inline(target, [...within, $ref]), ...own } : own
  }
  return inline(root, ["#"])
}
