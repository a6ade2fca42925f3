/** Schemas of Zod 3 without their rules. */
import { Function, Predicate, Record } from "effect"
import { reaches } from "../../base/reaches.ts"
import type { Foreign } from "../standard/library.ts"

interface Definition {
  readonly typeName: string
  readonly checks?: ReadonlyArray<unknown>
  readonly effect?: { readonly type: string }
  readonly schema?: Node
  readonly shape?: () => Readonly<Record<string, Node>>
  readonly getter?: () => Node
  /** Members of a discriminated union, by tag. */
  readonly optionsMap?: ReadonlyMap<unknown, Node>
  readonly [member: string]: unknown
}

type Node = Foreign & { readonly _def: Definition; readonly constructor: new (definition: Definition) => Node }

const isNode = (value: unknown): value is Node =>
  Predicate.hasProperty(value, "_def") && Predicate.hasProperty(value._def, "typeName")

/** Returns a schema without its rules; `undefined` if it has none. */
export const relaxedZod3 = (schema: Foreign): Foreign | undefined =>
  isNode(schema) && isRuled(schema) ? relaxed(schema) : undefined

/** Members of a definition that are schemas, or lists of schemas. */
const members = [
  ...["type", "items", "rest", "catchall", "keyType", "valueType", "schema"],
  ...["options", "left", "right", "innerType", "in", "out"]
]

const partsOf = ({ _def: def }: Node): ReadonlyArray<Node> =>
  [...members.flatMap((name) => def[name]), ...Object.values(def.shape?.() ?? {}), def.getter?.()].filter(isNode)

/** A refinement of `z.any()` is `z.custom`, which is all the structure that its values have. */
const isRefinement = ({ effect, schema }: Definition): boolean =>
  effect?.type === "refinement" && schema?._def.typeName !== "ZodAny"

const isBoundedDate = ({ checks = [], typeName }: Definition): boolean => typeName === "ZodDate" && checks.length > 0

const isRuled = (root: Node): boolean => reaches(root, partsOf, ({ _def }) => isRefinement(_def) || isBoundedDate(_def))

const relaxed: (node: Node) => Node = Function.memoize((node: Node): Node => {
  if (!isRuled(node)) return node
  const { _def: def } = node
  const { getter, optionsMap, schema, shape } = def
  if (schema !== undefined && isRefinement(def)) return relaxed(schema)
  const within = (part: unknown): unknown =>
    Array.isArray(part) ? part.map(within) : isNode(part) ? relaxed(part) : part
  return new node.constructor({
    ...def,
    ...Object.fromEntries(members.filter((name) => name in def).map((name) => [name, within(def[name])])),
    ...(isBoundedDate(def) && { checks: [] }),
    ...(getter && { getter: () => relaxed(getter()) }),
    ...(shape && { shape: () => Record.map(shape(), relaxed) }),
    ...(optionsMap && { optionsMap: new Map([...optionsMap].map(([tag, member]) => [tag, relaxed(member)])) })
  })
})
