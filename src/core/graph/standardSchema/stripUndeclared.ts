/**
 * Reduces a value to the plain data that its schema declares, before it is stored. For example, a database row loses
 * its extra columns, and an ORM model's getters become ordinary properties.
 */
import { Function, Predicate } from "effect"
import { extractData, findJsonLoss, isOrdinaryObject, isPlainObject, readPrimitiveGetters } from "../jsonDataLoss.ts"
import { flattenUnion, type ObjectType, type OutputType, type UnionMember, union } from "./outputType.ts"

type Properties = Readonly<Record<string, unknown>>

/**
 * Removes the properties that `type` does not declare. For a union, a property stays if any matching member declares
 * it.
 *
 * An object is left unchanged if the schema does not describe its structure, as after a transform. If the object's
 * declared type is `unknown`, the object is also added to `untyped`.
 */
export const stripUndeclared = (type: OutputType, value: unknown, untyped: Set<unknown>): unknown => {
  if (typeof value !== "object" || value === null) return value
  const members = flattenUnion(type)
  if (members.some(({ _tag }) => _tag === "Own")) return value
  if (members.some(({ _tag }) => _tag === "Unknown")) {
    untyped.add(value)
    return value
  }
  if (Array.isArray(value)) {
    const lists = members.filter((member) => member._tag === "List")
    const typeAt = (index: number) => anyOf(lists.map(({ items, rest }) => items[index] ?? rest))
    return Array.from(value, (item, index) => stripUndeclared(typeAt(index), item, untyped))
  }
  if (!isOrdinaryObject(value)) return value
  const objects = members.filter((member) => member._tag === "Fields")
  const candidates = objects.length === 1 ? objects : objects.filter((member) => !hasOtherTag(member, value))
  const properties = candidates.length === 0 ? undefined : propertiesOf(candidates, value)
  if (properties === undefined) return value
  const entries: Array<readonly [string, unknown]> = []
  for (const [key, child] of Object.entries(properties)) {
    const types = typesAt(candidates, key)
    if (types.length > 0) entries.push([key, stripUndeclared(anyOf(types), child, untyped)])
    else if (candidates.some(({ others }) => others === "refused")) entries.push([key, child])
    else if (candidates.some(({ others }) => others === "kept") && findJsonLoss(child) === undefined) {
      entries.push([key, child])
      untyped.add(child)
    }
  }
  return Object.fromEntries(entries)
}

const anyOf = (types: ReadonlyArray<OutputType>): OutputType => (types.length === 1 ? types[0]! : union(() => types))

const typesAt = (objects: ReadonlyArray<ObjectType>, key: string): ReadonlyArray<OutputType> => {
  const types: Array<OutputType> = []
  for (const { fields, others } of objects) {
    const type = Object.hasOwn(fields, key) ? fields[key] : others
    if (typeof type === "object") types.push(type)
  }
  return types
}

/**
 * Returns an object's properties, including the values of getters that the schema names. An object may hide its data in
 * private fields. If the schema then names no properties, returns `undefined`.
 */
const propertiesOf = (objects: ReadonlyArray<ObjectType>, value: Properties): Properties | undefined => {
  if (isPlainObject(value)) return value
  const names = objects.flatMap(({ fields }) => Object.keys(fields))
  const availableNames = names.filter((name) => name in value && !(name in Object.prototype))
  const declared = Object.fromEntries(availableNames.map((name) => [name, value[name]]))
  if (objects.every(({ others }) => others === "dropped")) return { ...value, ...declared }
  const data = extractData(value)
  if (data !== undefined) return { ...data, ...declared }
  if (names.length === 0) return undefined
  const allowsExtraProperties = objects.some(({ others }) => Predicate.isObject(others))
  return { ...value, ...(allowsExtraProperties && readPrimitiveGetters(value)), ...declared }
}

/** Whether a literal property, such as `type: "card"`, rules out this member of the union. */
export const hasOtherTag = (member: ObjectType, value: Properties): boolean =>
  tagsOf(member).some(([key, literals]) => Predicate.isNotNullish(value[key]) && !literals.includes(value[key]))

const tagsOf = Function.memoize(({ fields }: ObjectType) =>
  Object.entries(fields).flatMap(([key, type]) => {
    const literals = flattenUnion(type).map(literalsOf)
    return literals.includes(undefined) ? [] : [[key, literals.flat()] as const]
  })
)

const literalsOf = (member: UnionMember): ReadonlyArray<unknown> | undefined =>
  member._tag === "Primitive" ? member.literals : undefined
