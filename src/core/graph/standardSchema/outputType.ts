/**
 * Works out the structure of a Standard Schema's output type, so that undeclared properties can be stripped before a
 * value is stored. It reads the internals of Zod, Valibot and Yup, and the JSON Schema of other libraries.
 */
import { Function, type JsonSchema, Predicate, Record, Result } from "effect"
import type { ForeignSchema } from "./safeCalls.ts"
import { resolveReference } from "./toJsonSchema.ts"
import { isYup } from "./yup.ts"

export type OutputType = UnionMember | UnionType

interface UnionType {
  readonly _tag: "Union"
  readonly members: () => ReadonlyArray<OutputType>
  /** Set for the output of a codec, which is stored in another form. */
  readonly isEncoded?: boolean
  /** Set for the output of a transform or a codec: the type that it reads from JSON. */
  readonly input?: OutputType
}

/**
 * A type that is not a union. `Own` means that the value comes from a user function, such as a transform, so its
 * structure is unknown. A Map or a Set is `Own` too, but has the types of its `elements`.
 */
export type UnionMember =
  | { readonly _tag: "Unknown" }
  | { readonly _tag: "Own"; readonly elements?: ReadonlyArray<OutputType> }
  | {
      readonly _tag: "Primitive"
      readonly literals?: ReadonlyArray<unknown>
      readonly kind?: "string" | "date" | "other"
    }
  | { readonly _tag: "List"; readonly items: ReadonlyArray<OutputType>; readonly rest: OutputType }
  | ObjectType

/**
 * An object type. `others` says what the schema does with undeclared properties: drop them, keep them untyped, reject
 * them, or validate them against a type.
 */
export interface ObjectType {
  readonly _tag: "Fields"
  readonly fields: Readonly<Record<string, OutputType>>
  readonly others: "dropped" | "kept" | "refused" | OutputType
}

const unknown: UnionMember = { _tag: "Unknown" }
const opaque: UnionMember = { _tag: "Own" }
const primitive: UnionMember = { _tag: "Primitive" }

export const union = (members: () => ReadonlyArray<OutputType>): OutputType => ({ _tag: "Union", members })

/** Flattens nested unions, including recursive ones. */
export const flattenUnion = Function.memoize((type: OutputType): ReadonlyArray<UnionMember> => {
  const types = new Set([type])
  for (const candidate of types)
    if (candidate._tag === "Union") for (const member of candidate.members()) types.add(member)
  return [...types].filter((candidate) => candidate._tag !== "Union")
})

export const outputTypeOf = Function.memoize((schema: ForeignSchema): OutputType => {
  const { vendor } = schema["~standard"]
  // Yup keeps undeclared properties, and so do we.
  if (isYup(schema)) return converted(readYupType(schema), opaque)
  if (vendor === "zod") return "_zod" in schema ? readZodType(schema) : readZod3Type(schema)
  return vendor === "valibot" && "kind" in schema ? readValibotType(schema) : readJsonSchemaType(schema)
})

const getProperty = (value: unknown, key: string): unknown =>
  Predicate.hasProperty(value, key) ? value[key] : undefined

const memberValues = (value: unknown): ReadonlyArray<unknown> => Object.values(value ?? [])

type Read = (node: unknown) => OutputType

/** Makes `read` lazy and memoized, so that recursive schemas do not cause infinite recursion. */
const lazyReader = (read: (node: object) => OutputType): Read => {
  const lazily = Function.memoize((node: object) => union(() => [read(node)]))
  return (node) => (Predicate.isObjectKeyword(node) ? lazily(node) : opaque)
}

const unionType = (read: Read, nodes: unknown): OutputType => union(() => memberValues(nodes).map(read))

const listType = (read: Read, items: unknown, rest: unknown): UnionMember => ({
  _tag: "List",
  items: memberValues(items).map(read),
  rest: read(rest)
})

const objectType = (read: Read, fields: unknown, others: ObjectType["others"]): UnionMember => ({
  _tag: "Fields",
  fields: Record.map({ ...Object(fields) }, read),
  others
})

const converted = (input: OutputType, output: OutputType): UnionType => ({
  _tag: "Union",
  members: () => [output],
  input
})

const collection = (read: Read, ...nodes: ReadonlyArray<unknown>): UnionMember => ({
  _tag: "Own",
  elements: nodes.filter(Predicate.isNotUndefined).map(read)
})

const literals = (values: unknown): UnionMember => ({ _tag: "Primitive", literals: memberValues(values) })

const callIfFunction = (getter: unknown): unknown => (Predicate.isFunction(getter) ? getter() : undefined)

/** Matches the names of schema types whose values are never plain objects or arrays. */
const primitives = /^(Zod)?(string|number|boolean|bigint|null|undefined|void|never|nan|date|template_literal)$/i

const primitiveNamed = (name: unknown): UnionMember | undefined =>
  primitives.test(String(name))
    ? {
        _tag: "Primitive",
        kind: /date/i.test(String(name)) ? "date" : /string|template/i.test(String(name)) ? "string" : "other"
      }
    : undefined

const readZodType: Read = lazyReader((schema) => {
  const field = (name: string): unknown => getProperty(getProperty(getProperty(schema, "_zod"), "def"), name)
  switch (field("type")) {
    case "object": {
      const rest = field("catchall")
      const isStrict = getProperty(getProperty(getProperty(rest, "_zod"), "def"), "type") === "never"
      return objectType(
        readZodType,
        field("shape"),
        rest === undefined ? "dropped" : isStrict ? "refused" : readZodType(rest)
      )
    }
    case "record":
      return objectType(readZodType, {}, readZodType(field("valueType")))
    case "array":
      return listType(readZodType, [], field("element"))
    case "tuple":
      return listType(readZodType, field("items"), field("rest"))
    case "union":
      return unionType(readZodType, field("options"))
    case "intersection":
      return unionType(readZodType, [field("left"), field("right")])
    case "lazy":
      return readZodType(callIfFunction(field("getter")))
    case "literal":
    case "enum":
      return literals(field("values") ?? field("entries"))
    case "any":
    case "unknown":
      return unknown
    case "pipe":
      return {
        ...converted(readZodType(field("in")), readZodType(field("out"))),
        isEncoded: field("transform") !== undefined
      }
    case "map":
    case "set":
      return collection(readZodType, field("keyType"), field("valueType"))
    default:
      return primitiveNamed(field("type")) ?? readZodType(field("innerType"))
  }
})

const readZod3Type: Read = lazyReader((schema) => {
  const field = (name: string): unknown => getProperty(getProperty(schema, "_def"), name)
  const nameOf = (inner: unknown): unknown => getProperty(getProperty(inner, "_def"), "typeName")
  switch (nameOf(schema)) {
    case "ZodObject": {
      const [keys, rest] = [field("unknownKeys"), field("catchall")]
      const others = keys === "strip" ? "dropped" : keys === "strict" ? "refused" : unknown
      return objectType(
        readZod3Type,
        callIfFunction(field("shape")),
        nameOf(rest) === "ZodNever" ? others : readZod3Type(rest)
      )
    }
    case "ZodRecord":
      return objectType(readZod3Type, {}, readZod3Type(field("valueType")))
    case "ZodArray":
      return listType(readZod3Type, [], field("type"))
    case "ZodTuple":
      return listType(readZod3Type, field("items"), field("rest"))
    case "ZodUnion":
    case "ZodDiscriminatedUnion":
      return unionType(readZod3Type, field("options"))
    case "ZodIntersection":
      return unionType(readZod3Type, [field("left"), field("right")])
    case "ZodLazy":
      return readZod3Type(callIfFunction(field("getter")))
    case "ZodBranded":
      return readZod3Type(field("type"))
    case "ZodEffects": {
      // Zod 3 implements `z.custom` as a refinement of `z.any()`, so its structure is unknown, like a transform's.
      if (nameOf(field("schema")) === "ZodAny") return opaque
      const [effect, inner] = [getProperty(field("effect"), "type"), readZod3Type(field("schema"))]
      return effect === "transform"
        ? converted(inner, opaque)
        : effect === "preprocess"
          ? converted(opaque, inner)
          : inner
    }
    case "ZodPipeline":
      return converted(readZod3Type(field("in")), readZod3Type(field("out")))
    case "ZodMap":
    case "ZodSet":
      return collection(readZod3Type, field("keyType"), field("valueType"))
    case "ZodLiteral":
    case "ZodEnum":
    case "ZodNativeEnum":
      return literals(field("values") ?? [field("value")])
    case "ZodAny":
    case "ZodUnknown":
      return unknown
    default:
      return primitiveNamed(nameOf(schema)) ?? readZod3Type(field("innerType"))
  }
})

/** Whether a Valibot action may change the type of the value. */
const isTransform = (action: unknown): boolean =>
  getProperty(action, "kind") === "transformation" &&
  !/^(brand|flavor|readonly)$/.test(String(getProperty(action, "type")))

const readValibotType: Read = lazyReader((schema) => {
  const field = (name: string): unknown => getProperty(schema, name)
  const pipe = memberValues(field("pipe"))
  const last = pipe.findLast((item) => getProperty(item, "kind") === "schema" || isTransform(item))
  if (last !== undefined) {
    if (last === pipe[0]) return readValibotType(last)
    // A `toDate` without an earlier check of the format accepts whatever `new Date` can parse.
    const input = getProperty(pipe[1], "type") === "to_date" ? primitiveNamed("date")! : readValibotType(pipe[0])
    return converted(input, isTransform(last) ? opaque : readValibotType(last))
  }
  switch (field("type")) {
    case "object":
      return objectType(readValibotType, field("entries"), "dropped")
    case "strict_object":
      return objectType(readValibotType, field("entries"), "refused")
    case "loose_object":
      return objectType(readValibotType, field("entries"), unknown)
    case "object_with_rest":
    case "record":
      return objectType(readValibotType, field("entries"), readValibotType(field("rest") ?? field("value")))
    case "array":
    case "tuple":
    case "strict_tuple":
    case "loose_tuple":
    case "tuple_with_rest":
      return listType(readValibotType, field("items"), field("item") ?? field("rest"))
    case "union":
    case "variant":
    case "intersect":
      return unionType(readValibotType, field("options"))
    case "lazy":
      // If the getter of a `lazy` schema takes the input as a parameter, we cannot call it, so its type is unknown.
      return getProperty(field("getter"), "length") === 0 ? readValibotType(callIfFunction(field("getter"))) : opaque
    case "literal":
    case "picklist":
    case "enum":
      return literals(field("options") ?? [field("literal")])
    case "any":
    case "unknown":
      return unknown
    case "map":
    case "set":
      return collection(readValibotType, field("key"), field("value"))
    default:
      return primitiveNamed(field("type")) ?? readValibotType(field("wrapped"))
  }
})

/** Returns the type that a Yup schema reads. An object is loose if it has no fields, or says `.unknown()`. */
const readYupType: Read = lazyReader((schema) => {
  const field = (name: string): unknown => getProperty(schema, name)
  const [type, spec] = [field("type"), field("spec")]
  // `when` may add fields, and a transform may rename them. A date always has Yup's own transform.
  const isCustom = memberValues(field("transforms")).length > (type === "date" ? 1 : 0)
  const structure = (): OutputType => {
    if (type === "array") return listType(readYupType, [], field("innerType"))
    if (type === "tuple") return listType(readYupType, getProperty(spec, "types"), undefined)
    if (type !== "object") return primitiveNamed(type) ?? opaque
    const isLoose = memberValues(field("fields")).length === 0 || getProperty(spec, "noUnknown") === false
    return objectType(readYupType, field("fields"), isLoose ? unknown : "kept")
  }
  const mayChange = isCustom || (type !== "date" && memberValues(field("conditions")).length > 0)
  return mayChange ? converted(opaque, structure()) : structure()
})

type Node = JsonSchema.JsonSchema

const opaqueNode: Node = { isOwn: true }

/** Makes each library mark the types that JSON Schema cannot describe. Otherwise they would look like `unknown`. */
const libraryOptions: Readonly<Record<string, Record<string, unknown>>> = {
  valibot: {
    errorMode: "ignore",
    overrideAction: ({ valibotAction }: { valibotAction: unknown }) =>
      isTransform(valibotAction) ? opaqueNode : undefined,
    overrideSchema: ({
      jsonSchema,
      valibotSchema: { type }
    }: {
      jsonSchema: Node
      valibotSchema: { type: string }
    }) => {
      if (type === "loose_object") return { ...jsonSchema, additionalProperties: {} }
      if (/^(undefined|void|date|bigint)$/.test(type)) return { type: "null" }
      return /^(custom|instance|map|set|blob|file)$/.test(type) ? opaqueNode : undefined
    }
  },
  arktype: { fallback: ({ base }: { base: Node }) => ("properties" in base || "items" in base ? base : opaqueNode) }
}

const readJsonSchemaType = (schema: ForeignSchema): OutputType => {
  const { jsonSchema, vendor } = schema["~standard"]
  const root = Result.getOrUndefined(
    Result.try(() => jsonSchema?.output({ target: "draft-2020-12", libraryOptions: libraryOptions[vendor] }))
  )
  // An ArkType schema may delete or reject undeclared keys. Its JSON Schema does not say which, but its `json` property
  // does.
  const deletesUndeclared =
    vendor === "arktype" && !JSON.stringify(getProperty(schema, "json"))?.includes('"undeclared":"reject"')
  const othersOf = (rest: unknown): ObjectType["others"] => {
    if (rest === undefined) return vendor === "valibot" ? "dropped" : "kept"
    if (rest === false) return deletesUndeclared ? "dropped" : "refused"
    return rest === true ? unknown : read(rest)
  }
  const read: Read = lazyReader((node) => {
    const field = (name: string): unknown => getProperty(node, name)
    const [reference, members] = [field("$ref"), field("anyOf") ?? field("oneOf") ?? field("allOf")]
    if ("isOwn" in node) return opaque
    if (Predicate.isString(reference)) return read(resolveReference(root ?? {}, reference))
    if (members !== undefined) return unionType(read, members)
    if ("const" in node || "enum" in node) return literals(field("enum") ?? [field("const")])
    const types = [field("type")].flat()
    if (types.includes("array")) return listType(read, field("prefixItems"), field("items"))
    if (!types.includes("object")) return "type" in node ? primitive : unknown
    const others = othersOf("patternProperties" in node || field("additionalProperties"))
    return others === "kept" && memberValues(field("properties")).length === 0
      ? unknown
      : objectType(read, field("properties"), others)
  })
  return read(root)
}
