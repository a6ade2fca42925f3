/** Compares two JSON Schemas by the data that they accept, ignoring descriptions, titles, examples and names. */
import { Array, Equal, Predicate, Record } from "effect"

type Node = Readonly<Record<string, unknown>>

/** JSON Schema keywords whose value is a schema or a list of schemas. */
const schemaKeywords =
  /^(items|prefixItems|contains|additionalProperties|propertyNames|contentSchema|not|(all|any|one)Of)$/
const schemaMapKeywords = /^(properties|patternProperties)$/

/**
 * The remaining keywords that constrain data. We list the constraints to compare rather than the annotations to ignore,
 * because libraries can add any annotation, as Zod's `.meta()` does.
 */
const constraintKeywords =
  /^(type|const|enum|required|pattern|format|multipleOf|uniqueItems|content(Encoding|MediaType)|(exclusiveM|m)(in|ax)imum|(min|max)(Length|Items|Properties|Contains))$/

/** Whether two JSON Schema documents, each with its own `definitions`, have the same constraints. */
export const isSameSchema = (before: unknown, now: unknown): boolean => {
  if (Equal.equals(before, now)) return true
  if (!Predicate.isObject(before) || !Predicate.isObject(now)) return false
  const [normalizeBefore, normalizeNow] = [makeNormalizer(before.definitions), makeNormalizer(now.definitions)]
  // A pair of nodes that we meet again counts as equal. Either it has already passed, or the schema is recursive and
  // the pair is still being compared.
  const visitedPairs = new Map<unknown, Set<unknown>>()
  const same = (left: unknown, right: unknown): boolean => {
    if (Array.isArray(left) && Array.isArray(right))
      return left.length === right.length && left.every((part, n) => same(part, right[n]))
    if (!Predicate.isObject(left) || !Predicate.isObject(right)) return left === right
    const comparedWith = visitedPairs.get(left) ?? new Set()
    if (comparedWith.has(right)) return true
    visitedPairs.set(left, comparedWith.add(right))
    return sameEntries(normalizeBefore(left), normalizeNow(right), (key, part, counterpart) => {
      if (schemaMapKeywords.test(key)) return sameEntries(Object(part), Object(counterpart), (_, a, b) => same(a, b))
      return schemaKeywords.test(key) ? same(part, counterpart) : Equal.equals(part, counterpart)
    })
  }
  return same(before.schema, now.schema)
}

/**
 * Whether the document `now` accepts all that `before` did, and drops none of its fields. Recognizes only the common
 * cases, such as a new enum member, a new optional field or a higher maximum, and answers `false` otherwise.
 */
export const isWiderSchema = (before: unknown, now: unknown): boolean => {
  if (isSameSchema(before, now)) return true
  if (!Predicate.isObject(before) || !Predicate.isObject(now)) return false
  const [normalizeBefore, normalizeNow] = [makeNormalizer(before.definitions), makeNormalizer(now.definitions)]
  const fits = (left: unknown, right: unknown, ancestors: ReadonlyArray<readonly [unknown, unknown]>): boolean => {
    if (!Predicate.isObject(left) || !Predicate.isObject(right)) return left === right
    if (ancestors.some((pair) => pair[0] === left && pair[1] === right)) return true
    const fitsInner = (a: unknown, b: unknown) => fits(a, b, [...ancestors, [left, right]])
    const [old, current] = [normalizeBefore(left), normalizeNow(right)]
    const oldMembers = old.anyOf ?? old.oneOf
    if (Array.isArray(oldMembers)) return oldMembers.every((member) => fitsInner(member, right))
    return Object.entries(current).every(([key, limit]) => fitsKeyword(old, key, limit, fitsInner))
  }
  return fits(before.schema, now.schema, [])
}

const fitsKeyword = (old: Node, key: string, limit: unknown, fits: (a: unknown, b: unknown) => boolean): boolean => {
  const had = old[key]
  const includes = (list: unknown, value: unknown) => Array.isArray(list) && list.includes(value)
  if (/^(any|one)Of$/.test(key)) return Array.isArray(limit) && limit.some((member) => fits(old, member))
  if (key === "type") return had === limit || (had === "integer" && limit === "number")
  if (key === "enum") return Array.ensure(had ?? old.const).every((value) => includes(limit, value))
  if (key === "required") return Array.ensure(limit).every((name) => includes(had, name))
  if (key === "items" || key === "additionalProperties") return fits(had, limit)
  if (key === "properties")
    return Object.entries(Object(had)).every(([name, field]) => fits(field, Object(limit)[name]))
  if (!Predicate.isNumber(had) || !Predicate.isNumber(limit)) return Equal.equals(had, limit)
  return /^(exclusiveM|m)in/.test(key) ? had >= limit : /^(exclusiveM|m)ax/.test(key) ? had <= limit : had === limit
}

export interface NameChanges {
  readonly lost: ReadonlyArray<string>
  readonly gained: ReadonlyArray<string>
}

/**
 * Returns the names of the fields, at any depth, that only one of two JSON Schema documents has at some position. The
 * members of a union have no identity, so there a name is lost if fewer members have it than before.
 */
export const compareFieldNames = (before: unknown, now: unknown): NameChanges => {
  const [lost, gained] = [new Set<string>(), new Set<string>()]
  if (!Predicate.isObject(before) || !Predicate.isObject(now)) return { lost: [], gained: [] }
  const [normalizeBefore, normalizeNow] = [makeNormalizer(before.definitions), makeNormalizer(now.definitions)]
  const visited = new Set<string>()
  const compare = (left: ReadonlyArray<unknown>, right: ReadonlyArray<unknown>): void => {
    // A recursive schema leads back to the same references.
    const pair = JSON.stringify([left, right].map((nodes) => Array.dedupe(nodes.map((node) => JSON.stringify(node)))))
    if (visited.has(pair)) return
    visited.add(pair)
    const [old, current] = [childrenOf(left, normalizeBefore), childrenOf(right, normalizeNow)]
    for (const name of new Set([...old.fields.keys(), ...current.fields.keys()])) {
      const [oldFields = [], newFields = []] = [old.fields.get(name), current.fields.get(name)]
      if (oldFields.length > newFields.length) lost.add(name)
      if (oldFields.length < newFields.length) gained.add(name)
      if (oldFields.length > 0 && newFields.length > 0) compare(oldFields, newFields)
    }
    if (old.items.length > 0 && current.items.length > 0) compare(old.items, current.items)
  }
  compare([before.schema], [now.schema])
  return { lost: [...lost], gained: [...gained] }
}

/** Collects the schemas inside `nodes` and their union members. `items` are those without a name, as in a list. */
const childrenOf = (nodes: ReadonlyArray<unknown>, normalize: (node: unknown) => Node) => {
  const fields = new Map<string, ReadonlyArray<unknown>>()
  const items: Array<unknown> = []
  const collect = (node: unknown): void => {
    const { additionalProperties, allOf, anyOf, contentSchema, oneOf, prefixItems, ...rest } = normalize(node)
    for (const [name, field] of Object.entries(Object(rest.properties)))
      fields.set(name, [...(fields.get(name) ?? []), field])
    const patternValues = Object.values(Object(rest.patternProperties))
    items.push(
      ...[rest.items, prefixItems, additionalProperties, contentSchema, patternValues].flat().filter(Predicate.isObject)
    )
    for (const member of [allOf, anyOf, oneOf].flat().filter(Predicate.isObject)) collect(member)
  }
  nodes.forEach(collect)
  return { fields, items }
}

const sameEntries = (
  left: Node,
  right: Node,
  same: (key: string, part: unknown, counterpart: unknown) => boolean
): boolean =>
  Object.keys(left).length === Object.keys(right).length &&
  Object.entries(left).every(([key, part]) => Object.hasOwn(right, key) && same(key, part, right[key]))

/** Returns a function that normalizes a schema node by resolving references and dropping annotations. */
const makeNormalizer = (definitions: unknown): ((node: unknown) => Node) => {
  const normalize = (node: unknown, ancestors: ReadonlyArray<unknown> = []): Node => {
    if (!Predicate.isObject(node) || ancestors.includes(node)) return {}
    const inner = (part: unknown): Node => normalize(part, [...ancestors, node])
    const { allOf, ...own } = Record.filter(node, (_, key) =>
      [constraintKeywords, schemaKeywords, schemaMapKeywords].some((is) => is.test(key))
    )
    const parts = [...(Array.isArray(allOf) ? allOf : []), resolveReference(definitions, node.$ref)].map(inner)
    const alternatives = Array.isArray(own.anyOf) ? own.anyOf.map(inner).flatMap(membersOf) : []
    return parts.reduce(mergeNodes, withAlternatives(own, alternatives))
  }
  return normalize
}

const resolveReference = (definitions: unknown, reference: unknown): unknown => {
  if (!Predicate.isString(reference)) return undefined
  const name = decodeURIComponent(reference.replace("#/$defs/", "")).replaceAll("~1", "/").replaceAll("~0", "~")
  return Predicate.hasProperty(definitions, name) ? definitions[name] : undefined
}

/**
 * Merges an `allOf` member into its parent node, unless the two share a keyword. Adding an annotation can make Effect
 * generate an `allOf`. Without this merge, that annotation would count as a schema change.
 */
const mergeNodes = (node: Node, part: Node): Node =>
  Object.keys(part).some((key) => key in node)
    ? { ...node, allOf: [node.allOf ?? [], part].flat() }
    : { ...node, ...part }

/** Flattens a nested union. Effect does so too, but only if the inner union has no annotations. */
const membersOf = (node: Node): ReadonlyArray<Node> =>
  Array.isArray(node.anyOf) && Object.keys(node).length === 1 ? node.anyOf.filter(Predicate.isObject) : [node]

/** Collapses adjacent literals of a union into one `enum`. Effect does so too, but only if none has an annotation. */
const withAlternatives = (node: Node, alternatives: ReadonlyArray<Node>): Node => {
  if (alternatives.length === 0) return node
  const members: Array<Node> = []
  for (const member of alternatives) {
    const last = members.at(-1)
    if (isLiteral(last) && isLiteral(member) && last.type === member.type)
      members[members.length - 1] = { type: member.type, enum: [last.enum, member.enum].flat() }
    else members.push(member)
  }
  return members.length === 1 && isLiteral(members[0])
    ? { ...Record.remove(node, "anyOf"), ...members[0] }
    : { ...node, anyOf: members }
}

const isLiteral = (node: Node | undefined): node is Node & { readonly enum: unknown } =>
  node !== undefined && "enum" in node && "type" in node && Object.keys(node).length === 2
