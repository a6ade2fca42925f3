/**
 * Describes the field names and dates of a Standard Schema whose JSON Schema does not show them. Zod before 4.2, Yup and
 * plain Valibot provide none, and that of `z.codec(z.string(), z.map(…))` only says "string". Without a description,
 * nothing would notice a renamed field, a misspelt key or an ambiguous date.
 *
 * A shape is plain JSON in the vocabulary of JSON Schema, but it cannot validate: it omits `nullable`, for example.
 */
import { Function, Predicate, Record } from "effect"
import { isIsoDate } from "../../base/isoDate.ts"
import { tryOr } from "../../base/tryOr.ts"
import { type OutputType, outputTypeOf } from "./outputType.ts"
import type { ForeignSchema } from "./safeCalls.ts"
import { generateJsonSchema } from "./toJsonSchema.ts"

/** Fingerprints store this. An empty shape stands for any value. */
export interface Shape {
  readonly anyOf?: ReadonlyArray<Shape>
  readonly type?: "object" | "array" | "string" | "date" | "other"
  readonly properties?: Readonly<Record<string, Shape>>
  /** Absent if the object ignores undeclared keys. */
  readonly additionalProperties?: Shape
  readonly prefixItems?: ReadonlyArray<Shape>
  readonly items?: Shape
  readonly enum?: ReadonlyArray<unknown>
  /** What the JSON is converted to, if that has fields. */
  readonly contentSchema?: Shape
}

/** A lazy schema may create new schemas for ever, and mutually recursive ones grow exponentially. */
const [maxDepth, maxNodes] = [200, 5000]

/** A recursive field becomes "any value". */
export const shapeOf = Function.memoize((schema: ForeignSchema): Shape => {
  const ancestors = new Set<OutputType>()
  let nodeCount = 0
  const describe = (type: OutputType): Shape => {
    if (ancestors.has(type) || ancestors.size >= maxDepth || ++nodeCount > maxNodes) return {}
    ancestors.add(type)
    const shape = describeOnce(type, describe)
    ancestors.delete(type)
    return shape
  }
  return tryOr(() => describe(outputTypeOf(schema)), {})
})

const describeOnce = (type: OutputType, describe: (type: OutputType) => Shape): Shape => {
  const anyOf = (types: ReadonlyArray<OutputType>): Shape =>
    types.length === 1 ? describe(types[0]!) : { anyOf: types.map(describe) }
  switch (type._tag) {
    case "Union":
      return type.input === undefined ? anyOf(type.members()) : withContent(describe(type.input), anyOf(type.members()))
    case "Fields":
      return {
        type: "object",
        properties: Record.map(type.fields, describe),
        ...(typeof type.others === "object" && { additionalProperties: describe(type.others) })
      }
    case "List":
      return { type: "array", prefixItems: type.items.map(describe), items: describe(type.rest) }
    case "Primitive":
      return type.literals === undefined
        ? { type: type.kind ?? "string" }
        : { type: "other", enum: type.literals.filter((value) => /^(string|number|boolean)$/.test(typeof value)) }
    case "Own":
      return withContent({}, anyOf(type.elements ?? []))
    case "Unknown":
      return {}
  }
}

const withContent = (shape: Shape, contentSchema: Shape): Shape =>
  mentions(contentSchema, '"properties":') ? { ...shape, contentSchema } : shape

const mentions = (shape: Shape, json: string): boolean => JSON.stringify(shape).includes(json)

/** Returns the schema's shape, unless its JSON Schema says as much. */
export const hiddenShapeOf = (schema: ForeignSchema): Shape | undefined => cachedHiddenShape(schema).shape

const cachedHiddenShape = Function.memoize((schema: ForeignSchema) => {
  const shape = shapeOf(schema)
  const signs = generateJsonSchema(schema) === undefined ? ['"properties":', '"date"'] : ['"contentSchema":']
  return { shape: signs.some((sign) => mentions(shape, sign)) ? shape : undefined }
})

type Path = ReadonlyArray<string | number>

/** Yields the path of each key in `json` that the shape does not declare. */
export function* findUndeclaredKeys(shape: Shape, json: unknown): Generator<Path> {
  for (const { members, path } of walk([shape], json, [])) if (members.length === 0) yield path
}

/** Returns the path of a string that would be read as a date although it is not in ISO format. */
export const findAmbiguousDate = (shape: Shape, json: unknown): Path | undefined => {
  if (!hasDates(shape)) return undefined
  for (const { members, path, value } of walk([shape], json, [])) {
    if (!Predicate.isString(value) || !members.some(({ type }) => type === "date")) continue
    if (!isIsoDate(value) && !members.some((member) => member.type === "string" || member.enum?.includes(value)))
      return path
  }
  return undefined
}

const hasDates = Function.memoize((shape: Shape) => mentions(shape, '"type":"date"'))

/** A value inside some JSON, and the members of the union that may describe it. An undeclared key has none. */
interface Position {
  readonly value: unknown
  readonly path: Path
  readonly members: ReadonlyArray<Shape>
}

/** Skips the values that may be anything, and their content. */
function* walk(shapes: ReadonlyArray<Shape>, value: unknown, path: Path): Generator<Position> {
  const members = shapes.flatMap(membersOf)
  if (members.some(({ type }) => type === undefined)) return
  yield { value, path, members }
  if (Array.isArray(value)) {
    const lists = members.filter(({ type }) => type === "array")
    for (let index = 0; lists.length > 0 && index < value.length; index++) {
      const itemShapes = lists.map(({ items = {}, prefixItems }) => prefixItems?.[index] ?? items)
      yield* walk(itemShapes, value[index], [...path, index])
    }
  } else if (Predicate.isObject(value)) {
    const objects = members.filter((member) => member.type === "object" && !hasOtherTag(member, value))
    for (const key of objects.length === 0 ? [] : Object.keys(value)) {
      const fieldShapes = objects.flatMap(({ additionalProperties = [], properties = {} }) =>
        Object.hasOwn(properties, key) ? properties[key]! : additionalProperties
      )
      yield* walk(fieldShapes, value[key], [...path, key])
    }
  }
}

const membersOf = (shape: Shape): ReadonlyArray<Shape> => shape.anyOf?.flatMap(membersOf) ?? [shape]

const hasOtherTag = ({ properties = {} }: Shape, value: Readonly<Record<string, unknown>>): boolean =>
  Object.entries(properties).some(
    ([key, field]) =>
      Predicate.isNotNullish(value[key]) &&
      membersOf(field).every((member) => member.enum?.includes(value[key]) === false)
  )
