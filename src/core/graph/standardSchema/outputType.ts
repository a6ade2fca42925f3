/** Structure of the output type of a Standard Schema, from the definitions of Zod and Valibot, or else from its JSON Schema. */
import { Function, type JsonSchema, Predicate, Record, Result } from "effect"
import type { Foreign } from "./safeCalls.ts"
import { targetOf } from "./toJsonSchema.ts"

export type OutputType = Member | { readonly _tag: "Union"; readonly members: () => ReadonlyArray<OutputType> }

/** A type that is not a union. A value of `Own` comes from a function of the program, so its structure is not known. */
export type Member =
  | { readonly _tag: "Unknown" | "Own" }
  | { readonly _tag: "Primitive"; readonly literals?: ReadonlyArray<unknown> }
  | { readonly _tag: "List"; readonly items: ReadonlyArray<OutputType>; readonly rest: OutputType }
  | Fields

/** An object. The schema drops its other properties, keeps them beside its type, refuses them, or has a type for them. */
export interface Fields {
  readonly _tag: "Fields"
  readonly fields: Readonly<Record<string, OutputType>>
  readonly others: "dropped" | "kept" | "refused" | OutputType
}

const unknown: Member = { _tag: "Unknown" }
const own: Member = { _tag: "Own" }
const primitive: Member = { _tag: "Primitive" }

export const union = (members: () => ReadonlyArray<OutputType>): OutputType => ({ _tag: "Union", members })

/** Returns the members of a type, also of one that contains itself. */
export const membersOf = Function.memoize((type: OutputType): ReadonlyArray<Member> => {
  const types = new Set([type])
  for (const one of types) if (one._tag === "Union") for (const member of one.members()) types.add(member)
  return [...types].filter((one) => one._tag !== "Union")
})

export const outputTypeOf = Function.memoize((schema: Foreign): OutputType => {
  const { vendor } = schema["~standard"]
  if (vendor === "zod") return "_zod" in schema ? ofZod(schema) : ofZod3(schema)
  return vendor === "valibot" && "kind" in schema ? ofValibot(schema) : ofDocument(schema)
})

const at = (whole: unknown, key: string): unknown => (Predicate.hasProperty(whole, key) ? whole[key] : undefined)

const listOf = (value: unknown): ReadonlyArray<unknown> => Object.values(value ?? [])

type Read = (part: unknown) => OutputType

/** Makes a reader that reads each part of a schema once, at its first use. */
const reader = (read: (part: object) => OutputType): Read => {
  const lazily = Function.memoize((part: object) => union(() => [read(part)]))
  return (part) => (Predicate.isObjectKeyword(part) ? lazily(part) : own)
}

const either = (read: Read, parts: unknown): OutputType => union(() => listOf(parts).map(read))

const list = (read: Read, items: unknown, rest: unknown): Member => ({
  _tag: "List",
  items: listOf(items).map(read),
  rest: read(rest)
})

const object = (read: Read, fields: unknown, others: Fields["others"]): Member => ({
  _tag: "Fields",
  fields: Record.map({ ...Object(fields) }, read),
  others
})

const literals = (values: unknown): Member => ({ _tag: "Primitive", literals: listOf(values) })

const called = (getter: unknown): unknown => (Predicate.isFunction(getter) ? getter() : undefined)

/** Types whose values are never ordinary objects or lists. */
const primitives = /^(Zod)?(string|number|boolean|bigint|null|undefined|void|never|nan|date|template_literal)$/i

const ofZod: Read = reader((schema) => {
  const part = (name: string): unknown => at(at(at(schema, "_zod"), "def"), name)
  switch (part("type")) {
    case "object": {
      const rest = part("catchall")
      const isStrict = at(at(at(rest, "_zod"), "def"), "type") === "never"
      return object(ofZod, part("shape"), rest === undefined ? "dropped" : isStrict ? "refused" : ofZod(rest))
    }
    case "record":
      return object(ofZod, {}, ofZod(part("valueType")))
    case "array":
      return list(ofZod, [], part("element"))
    case "tuple":
      return list(ofZod, part("items"), part("rest"))
    case "union":
      return either(ofZod, part("options"))
    case "intersection":
      return either(ofZod, [part("left"), part("right")])
    case "lazy":
      return ofZod(called(part("getter")))
    case "literal":
    case "enum":
      return literals(part("values") ?? part("entries"))
    case "any":
    case "unknown":
      return unknown
    default:
      return primitives.test(String(part("type"))) ? primitive : ofZod(part("out") ?? part("innerType"))
  }
})

const ofZod3: Read = reader((schema) => {
  const part = (name: string): unknown => at(at(schema, "_def"), name)
  const nameOf = (inner: unknown): unknown => at(at(inner, "_def"), "typeName")
  switch (nameOf(schema)) {
    case "ZodObject": {
      const [keys, rest] = [part("unknownKeys"), part("catchall")]
      const others = keys === "strip" ? "dropped" : keys === "strict" ? "refused" : unknown
      return object(ofZod3, called(part("shape")), nameOf(rest) === "ZodNever" ? others : ofZod3(rest))
    }
    case "ZodRecord":
      return object(ofZod3, {}, ofZod3(part("valueType")))
    case "ZodArray":
      return list(ofZod3, [], part("type"))
    case "ZodTuple":
      return list(ofZod3, part("items"), part("rest"))
    case "ZodUnion":
    case "ZodDiscriminatedUnion":
      return either(ofZod3, part("options"))
    case "ZodIntersection":
      return either(ofZod3, [part("left"), part("right")])
    case "ZodLazy":
      return ofZod3(called(part("getter")))
    case "ZodBranded":
      return ofZod3(part("type"))
    case "ZodEffects":
      // `z.custom` is a refinement of `z.any()`.
      return at(part("effect"), "type") === "transform" || nameOf(part("schema")) === "ZodAny"
        ? own
        : ofZod3(part("schema"))
    case "ZodLiteral":
    case "ZodEnum":
    case "ZodNativeEnum":
      return literals(part("values") ?? [part("value")])
    case "ZodAny":
    case "ZodUnknown":
      return unknown
    default:
      return primitives.test(String(nameOf(schema))) ? primitive : ofZod3(part("out") ?? part("innerType"))
  }
})

/** Whether an action of Valibot returns a value of another type. */
const transforms = (action: unknown): boolean =>
  at(action, "kind") === "transformation" && !/^(brand|flavor|readonly)$/.test(String(at(action, "type")))

const ofValibot: Read = reader((schema) => {
  const part = (name: string): unknown => at(schema, name)
  const last = listOf(part("pipe")).findLast((item) => at(item, "kind") === "schema" || transforms(item))
  if (last !== undefined) return transforms(last) ? own : ofValibot(last)
  switch (part("type")) {
    case "object":
      return object(ofValibot, part("entries"), "dropped")
    case "strict_object":
      return object(ofValibot, part("entries"), "refused")
    case "loose_object":
      return object(ofValibot, part("entries"), unknown)
    case "object_with_rest":
    case "record":
      return object(ofValibot, part("entries"), ofValibot(part("rest") ?? part("value")))
    case "array":
    case "tuple":
    case "strict_tuple":
    case "loose_tuple":
    case "tuple_with_rest":
      return list(ofValibot, part("items"), part("item") ?? part("rest"))
    case "union":
    case "variant":
    case "intersect":
      return either(ofValibot, part("options"))
    case "lazy":
      // A getter that takes the input has no schema of its own.
      return at(part("getter"), "length") === 0 ? ofValibot(called(part("getter"))) : own
    case "literal":
    case "picklist":
    case "enum":
      return literals(part("options") ?? [part("literal")])
    case "any":
    case "unknown":
      return unknown
    default:
      return primitives.test(String(part("type"))) ? primitive : ofValibot(part("wrapped"))
  }
})

type Node = JsonSchema.JsonSchema

const ownNode: Node = { isOwn: true }

/** Options by which a library marks what it cannot describe. Otherwise that would look like `unknown`. */
const libraryOptions: Readonly<Record<string, Record<string, unknown>>> = {
  valibot: {
    errorMode: "ignore",
    overrideAction: ({ valibotAction }: { valibotAction: unknown }) =>
      transforms(valibotAction) ? ownNode : undefined,
    overrideSchema: ({
      jsonSchema,
      valibotSchema: { type }
    }: {
      jsonSchema: Node
      valibotSchema: { type: string }
    }) => {
      if (type === "loose_object") return { ...jsonSchema, additionalProperties: {} }
      if (/^(undefined|void|date|bigint)$/.test(type)) return { type: "null" }
      return /^(custom|instance|map|set|blob|file)$/.test(type) ? ownNode : undefined
    }
  },
  arktype: { fallback: ({ base }: { base: Node }) => ("properties" in base || "items" in base ? base : ownNode) }
}

const ofDocument = (schema: Foreign): OutputType => {
  const { jsonSchema, vendor } = schema["~standard"]
  const root = Result.getOrUndefined(
    Result.try(() => jsonSchema?.output({ target: "draft-2020-12", libraryOptions: libraryOptions[vendor] }))
  )
  // ArkType describes `"+": "delete"` as it does `"+": "reject"`.
  const deletes = vendor === "arktype" && !JSON.stringify(at(schema, "json"))?.includes('"undeclared":"reject"')
  const othersOf = (rest: unknown): Fields["others"] => {
    if (rest === undefined) return vendor === "valibot" ? "dropped" : "kept"
    if (rest === false) return deletes ? "dropped" : "refused"
    return rest === true ? unknown : read(rest)
  }
  const read: Read = reader((node) => {
    const part = (name: string): unknown => at(node, name)
    const [reference, members] = [part("$ref"), part("anyOf") ?? part("oneOf") ?? part("allOf")]
    if ("isOwn" in node) return own
    if (Predicate.isString(reference)) return read(targetOf(root ?? {}, reference))
    if (members !== undefined) return either(read, members)
    if ("const" in node || "enum" in node) return literals(part("enum") ?? [part("const")])
    const types = [part("type")].flat()
    if (types.includes("array")) return list(read, part("prefixItems"), part("items"))
    if (!types.includes("object")) return "type" in node ? primitive : unknown
    const others = othersOf("patternProperties" in node || part("additionalProperties"))
    return others === "kept" && listOf(part("properties")).length === 0
      ? unknown
      : object(read, part("properties"), others)
  })
  return read(root)
}
