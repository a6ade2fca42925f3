/** Compares the JSON Schemas of fingerprints by the data that they allow. Descriptions, titles, examples and names make no difference. */
import { Array, Equal, Predicate, Record } from "effect"

type Node = Readonly<Record<string, unknown>>

/** Keywords whose value is a schema or a list of schemas, and those whose value has schemas by name. */
const withSchemas =
  /^(items|prefixItems|contains|additionalProperties|propertyNames|contentSchema|not|(all|any|one)Of)$/
const withNames = /^(properties|patternProperties)$/

/** Other keywords that limit the data. A library may add any further key as an annotation, as `.meta()` of Zod does. */
const limits =
  /^(type|const|enum|required|pattern|format|multipleOf|uniqueItems|content(Encoding|MediaType)|(exclusiveM|m)(in|ax)imum|(min|max)(Length|Items|Properties|Contains))$/

/** Whether two stored schemas, each with its definitions, allow the same data in the same way. */
export const isSameSchema = (before: unknown, now: unknown): boolean => {
  if (Equal.equals(before, now)) return true
  if (!Predicate.isObject(before) || !Predicate.isObject(now)) return false
  const [ofBefore, ofNow] = [meaningIn(before.definitions), meaningIn(now.definitions)]
  // A pair that is met again lies within itself, or has been found equal.
  const met = new Map<unknown, Set<unknown>>()
  const same = (one: unknown, other: unknown): boolean => {
    if (Array.isArray(one) && Array.isArray(other))
      return one.length === other.length && one.every((part, n) => same(part, other[n]))
    if (!Predicate.isObject(one) || !Predicate.isObject(other)) return one === other
    const rivals = met.get(one) ?? new Set()
    if (rivals.has(other)) return true
    met.set(one, rivals.add(other))
    return sameEntries(ofBefore(one), ofNow(other), (key, part, rival) => {
      if (withNames.test(key)) return sameEntries(Object(part), Object(rival), (_, a, b) => same(a, b))
      return withSchemas.test(key) ? same(part, rival) : Equal.equals(part, rival)
    })
  }
  return same(before.schema, now.schema)
}

const sameEntries = (one: Node, other: Node, same: (key: string, part: unknown, rival: unknown) => boolean): boolean =>
  Object.keys(one).length === Object.keys(other).length &&
  Object.entries(one).every(([key, part]) => Object.hasOwn(other, key) && same(key, part, other[key]))

/** Returns a function that gives the keywords of a schema as they would be without annotations. */
const meaningIn = (definitions: unknown): ((node: unknown) => Node) => {
  const meaning = (node: unknown, within: ReadonlyArray<unknown> = []): Node => {
    if (!Predicate.isObject(node) || within.includes(node)) return {}
    const inner = (part: unknown): Node => meaning(part, [...within, node])
    const { allOf, ...own } = Record.filter(node, (_, key) =>
      [limits, withSchemas, withNames].some((is) => is.test(key))
    )
    const parts = [...(Array.isArray(allOf) ? allOf : []), targetOf(definitions, node.$ref)].map(inner)
    const alternatives = Array.isArray(own.anyOf) ? own.anyOf.map(inner).flatMap(membersOf) : []
    return parts.reduce(merged, withAlternatives(own, alternatives))
  }
  return meaning
}

const targetOf = (definitions: unknown, reference: unknown): unknown => {
  if (!Predicate.isString(reference)) return undefined
  const name = decodeURIComponent(reference.replace("#/$defs/", "")).replaceAll("~1", "/").replaceAll("~0", "~")
  return Predicate.hasProperty(definitions, name) ? definitions[name] : undefined
}

/** Effect puts a check into `allOf` if it shares a key with its schema, even if that key is an annotation. */
const merged = (node: Node, part: Node): Node =>
  Object.keys(part).some((key) => key in node)
    ? { ...node, allOf: [node.allOf ?? [], part].flat() }
    : { ...node, ...part }

/** Effect dissolves a union within a union, unless it has an annotation. */
const membersOf = (node: Node): ReadonlyArray<Node> =>
  Array.isArray(node.anyOf) && Object.keys(node).length === 1 ? node.anyOf.filter(Predicate.isObject) : [node]

/** Effect writes a union of literals as one `enum`, unless a literal has an annotation. */
const withAlternatives = (node: Node, alternatives: ReadonlyArray<Node>): Node => {
  if (!Array.isReadonlyArrayNonEmpty(alternatives)) return node
  const { type } = alternatives[0]
  const isLiteral = (one: Node): boolean => one.type === type && "enum" in one && Object.keys(one).length === 2
  return alternatives.every(isLiteral)
    ? { ...Record.remove(node, "anyOf"), type, enum: alternatives.flatMap((one) => one.enum) }
    : { ...node, anyOf: alternatives }
}
