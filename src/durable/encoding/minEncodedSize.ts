/**
 * Finds out that a value is too large without encoding it. Encoding five million numbers takes 500 MB, and an array that
 * contains its half twice, 22 times over, is tiny in memory but not as JSON.
 *
 * The result must never be too high, or a valid value would be rejected. So we count only what the schema is certain to
 * store: not the undeclared properties of a database row, nor the input of a codec, which may compress it.
 */
import { Chunk, Function, HashMap, HashSet, Predicate, Record, Schema, SchemaAST } from "effect"
import { isPlainObject } from "../../core/graph/jsonDataLoss.ts"
import { getSourceSchema } from "../../core/graph/standardSchema/convert.ts"
import {
  type ObjectType,
  type OutputType,
  outputTypeOf,
  type UnionMember,
  union
} from "../../core/graph/standardSchema/outputType.ts"
import { hasOtherTag } from "../../core/graph/standardSchema/stripUndeclared.ts"

/** Returns a function that gives a lower bound on the bytes of a value's JSON. It stops counting above `limit`. */
export const minEncodedSize = (schema: Schema.Top): ((value: unknown, limit: number) => number) => {
  const source = getSourceSchema(schema)
  const counter = counterOf(source === undefined ? storedTypeOf(schema.ast) : outputTypeOf(source))
  return (value, limit) => {
    if (typeof value !== "object") return 0
    const tally: Tally = { size: 0, limit, ancestors: [] }
    counter.count(value, tally)
    return tally.limit < 0 ? 0 : tally.size
  }
}

interface Tally {
  size: number
  /** Set to -1 at a circular reference, which ends the count. The encoder has a better message for such a value. */
  limit: number
  readonly ancestors: Array<unknown>
}

const maxDepth = 100

const opaque: UnionMember = { _tag: "Own" }
const unknown: UnionMember = { _tag: "Unknown" }

const counterOf: (type: OutputType) => Counter = Function.memoize((type: OutputType) => new Counter(type))

/** A type, with the members of its unions grouped by the values that they may store. */
interface Members {
  readonly isOpaque: boolean
  readonly isUntyped: boolean
  readonly lists: ReadonlyArray<{ readonly items: ReadonlyArray<Counter>; readonly rest: Counter }>
  readonly objects: ReadonlyArray<{
    readonly type: ObjectType
    readonly fields: ReadonlyMap<string, Counter>
    readonly others: Counter | undefined
  }>
}

class Counter {
  private readonly type: OutputType
  /** Computed on first use, because the type may be recursive. */
  private members: Members | undefined

  constructor(type: OutputType) {
    this.type = type
  }

  count(value: unknown, tally: Tally): void {
    this.members ??= membersOf(this.type)
    const { members } = this
    if (members.isOpaque) return
    if (typeof value === "string") tally.size += value.length + 2
    else if (typeof value === "number" || typeof value === "boolean" || value === null) tally.size += 1
    else if (typeof value === "object" && tally.ancestors.length < maxDepth) {
      if (tally.ancestors.includes(value)) tally.limit = -1
      tally.ancestors.push(value)
      if (Array.isArray(value)) countItems(members, value, tally)
      else if (!members.isUntyped && isCollection(value)) countItems(members, Array.from(value), tally)
      else countProperties(members, value, tally)
      tally.ancestors.pop()
    }
  }
}

const isCollection = (value: object): value is Iterable<unknown> =>
  value instanceof Map ||
  value instanceof Set ||
  Chunk.isChunk(value) ||
  HashMap.isHashMap(value) ||
  HashSet.isHashSet(value)

const membersOf = (type: OutputType): Members => {
  const types = new Set([type])
  for (const candidate of types)
    if (candidate._tag === "Union")
      for (const member of candidate.isEncoded ? [opaque] : candidate.members()) types.add(member)
  const has = (tag: OutputType["_tag"]) => [...types].some(({ _tag }) => _tag === tag)
  const isUntyped = has("Unknown")
  const containers = isUntyped ? untypedContainers : [...types]
  return {
    isOpaque: has("Own") || (isUntyped && (has("List") || has("Fields"))),
    isUntyped,
    lists: containers
      .filter((type) => type._tag === "List")
      .map(({ items, rest }) => ({ items: items.map(counterOf), rest: counterOf(rest) })),
    objects: containers
      .filter((type) => type._tag === "Fields")
      .map((type) => ({
        type,
        fields: new Map(Object.entries(Record.map(type.fields, counterOf))),
        others: typeof type.others === "object" ? counterOf(type.others) : undefined
      }))
  }
}

const untypedContainers: ReadonlyArray<OutputType> = [
  { _tag: "List", items: [], rest: unknown },
  { _tag: "Fields", fields: {}, others: unknown }
]

const countItems = ({ isUntyped, lists }: Members, items: ReadonlyArray<unknown>, tally: Tally): void => {
  const list = lists[0]
  if (list === undefined || (isUntyped && "toJSON" in items)) return
  tally.size += items.length
  if (lists.length > 1) return
  for (let index = 0; index < items.length && tally.size <= tally.limit; index++) {
    const counter = list.items[index] ?? list.rest
    counter.count(items[index], tally)
  }
}

const countProperties = ({ objects }: Members, value: object, tally: Tally): void => {
  // The cast is safe because any property of an object can be read as `unknown`.
  const properties = value as Readonly<Record<string, unknown>>
  const candidates = objects.length === 1 ? objects : objects.filter(({ type }) => !hasOtherTag(type, properties))
  if (candidates.length !== 1) return
  const { fields, others } = candidates[0]!
  // A record stores what `toJSON` returns, instead of the object's own properties.
  if (others !== undefined && (!isPlainObject(value) || Predicate.isFunction(properties.toJSON))) return
  for (const key of Object.keys(value)) {
    const sizeBefore = tally.size
    const counter = fields.get(key) ?? others
    counter?.count(properties[key], tally)
    if (tally.size > sizeBefore) tally.size += key.length + 3
    if (tally.size > tally.limit) return
  }
}

/** Describes the JSON of Effect's own containers, such as `Option` and `ReadonlyMap`. */
const containerTypeOf = ({ annotations, encoding, typeParameters }: SchemaAST.Declaration): OutputType => {
  const { representation } = annotations ?? {}
  if (encoding !== undefined || !Predicate.hasProperty(representation, "id")) return opaque
  const [first = opaque, second = opaque] = typeParameters.map(storedTypeOf)
  switch (representation.id) {
    case "effect/schema/Option":
      return { _tag: "Fields", fields: { value: first }, others: "dropped" }
    case "effect/schema/Result":
      return { _tag: "Fields", fields: { success: first, failure: second }, others: "dropped" }
    case "effect/schema/Chunk":
    case "effect/schema/HashSet":
    case "effect/schema/ReadonlySet":
      return { _tag: "List", items: [], rest: first }
    case "effect/schema/HashMap":
    case "effect/schema/ReadonlyMap":
      return { _tag: "List", items: [], rest: { _tag: "List", items: [first, second], rest: opaque } }
    default:
      return opaque
  }
}

/** Describes what an Effect schema stores unchanged. */
const storedTypeOf: (ast: SchemaAST.AST) => OutputType = Function.memoize((ast: SchemaAST.AST): OutputType => {
  if (SchemaAST.isDeclaration(ast)) {
    const [fields] = ast.typeParameters
    const isClass =
      fields !== undefined &&
      ast.encoding?.length === 1 &&
      ast.encoding[0].to === fields &&
      "~constructor" in (ast.annotations ?? {})
    return isClass ? storedTypeOf(fields) : ast === Schema.Json.ast ? unknown : containerTypeOf(ast)
  }
  if (ast.encoding !== undefined) return opaque
  switch (ast._tag) {
    case "Any":
    case "Unknown":
      return unknown
    case "Literal":
      return { _tag: "Primitive", literals: [ast.literal] }
    case "Suspend":
      return union(() => [storedTypeOf(ast.thunk())])
    case "Union":
      return union(() => ast.types.map(storedTypeOf))
    case "Arrays":
      return {
        _tag: "List",
        items: ast.elements.map(storedTypeOf),
        rest: ast.rest.length === 1 ? storedTypeOf(ast.rest[0]!) : opaque
      }
    case "Objects": {
      const [index] = ast.indexSignatures
      const hasAllKeys = ast.indexSignatures.length === 1 && index?.parameter === Schema.String.ast
      return {
        _tag: "Fields",
        fields: Record.fromIterableWith(ast.propertySignatures, ({ name, type }) => [String(name), storedTypeOf(type)]),
        others: hasAllKeys ? storedTypeOf(index.type) : "dropped"
      }
    }
    default:
      return { _tag: "Primitive" }
  }
})
