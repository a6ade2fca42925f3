/** The part of a value that its type declares, as plain data. A row loses its other columns, and a model gives the values of its getters. */
import { Function, Predicate } from "effect"
import { dataOf, gettersOf, isBare, isOrdinary, lossAsJson } from "../jsonDataLoss.ts"
import { type Fields, type Member, membersOf, type OutputType, union } from "./outputType.ts"

type Properties = Readonly<Record<string, unknown>>

/**
 * Returns the data of a value. In a union, it has each property that a member which fits declares. A part whose structure the type does not
 * show stays as it is, and is added to `untyped` if its type is `unknown`.
 */
export const typedData = (type: OutputType, value: unknown, untyped: Set<unknown>): unknown => {
  if (typeof value !== "object" || value === null) return value
  const members = membersOf(type)
  if (members.some(({ _tag }) => _tag === "Own")) return value
  if (members.some(({ _tag }) => _tag === "Unknown")) {
    untyped.add(value)
    return value
  }
  if (Array.isArray(value)) {
    const lists = members.filter((member) => member._tag === "List")
    const typeAt = (index: number) => anyOf(lists.map(({ items, rest }) => items[index] ?? rest))
    return Array.from(value, (item, index) => typedData(typeAt(index), item, untyped))
  }
  if (!isOrdinary(value)) return value
  const objects = members.filter((member) => member._tag === "Fields")
  const fitting = objects.length === 1 ? objects : objects.filter((member) => !hasOtherTag(member, value))
  const properties = fitting.length === 0 ? undefined : propertiesOf(fitting, value)
  if (properties === undefined) return value
  const entries: Array<readonly [string, unknown]> = []
  for (const [key, part] of Object.entries(properties)) {
    const types = typesAt(fitting, key)
    if (types.length > 0) entries.push([key, typedData(anyOf(types), part, untyped)])
    else if (fitting.some(({ others }) => others === "refused")) entries.push([key, part])
    else if (fitting.some(({ others }) => others === "kept") && lossAsJson(part) === undefined) {
      entries.push([key, part])
      untyped.add(part)
    }
  }
  return Object.fromEntries(entries)
}

const anyOf = (types: ReadonlyArray<OutputType>): OutputType => (types.length === 1 ? types[0]! : union(() => types))

const typesAt = (objects: ReadonlyArray<Fields>, key: string): ReadonlyArray<OutputType> => {
  const types: Array<OutputType> = []
  for (const { fields, others } of objects) {
    const type = Object.hasOwn(fields, key) ? fields[key] : others
    if (typeof type === "object") types.push(type)
  }
  return types
}

/** Returns the properties of an object, also those that its class has as getters; `undefined` if the type names none and the class hides them. */
const propertiesOf = (objects: ReadonlyArray<Fields>, value: Properties): Properties | undefined => {
  if (isBare(value)) return value
  const names = objects.flatMap(({ fields }) => Object.keys(fields))
  const present = names.filter((name) => name in value && !(name in Object.prototype))
  const declared = Object.fromEntries(present.map((name) => [name, value[name]]))
  if (objects.every(({ others }) => others === "dropped")) return { ...value, ...declared }
  const data = dataOf(value)
  if (data !== undefined) return { ...data, ...declared }
  if (names.length === 0) return undefined
  const isOpen = objects.some(({ others }) => Predicate.isObject(others))
  return { ...value, ...(isOpen && gettersOf(value)), ...declared }
}

/** Whether a literal property shows that a value is another member of a union. */
const hasOtherTag = (member: Fields, value: Properties): boolean =>
  tagsOf(member).some(([key, literals]) => Predicate.isNotNullish(value[key]) && !literals.includes(value[key]))

const tagsOf = Function.memoize(({ fields }: Fields) =>
  Object.entries(fields).flatMap(([key, type]) => {
    const literals = membersOf(type).map(literalsOf)
    return literals.includes(undefined) ? [] : [[key, literals.flat()] as const]
  })
)

const literalsOf = (member: Member): ReadonlyArray<unknown> | undefined =>
  member._tag === "Primitive" ? member.literals : undefined
