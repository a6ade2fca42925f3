/** Schemas of Zod 4 and `zod/mini` without their rules. */
import { Function, Predicate } from "effect"
import { reaches } from "../../base/reaches.ts"
import type { Foreign } from "../standard/library.ts"

interface Check {
  readonly _zod: { readonly def: { readonly check: string } }
}

interface Definition {
  readonly type: string
  readonly checks?: ReadonlyArray<Check>
  readonly shape?: Readonly<Record<string, Node>>
  readonly getter?: () => Node
  readonly [member: string]: unknown
}

type Node = Foreign & { readonly _zod: { readonly def: Definition }; clone(definition: object): Node }

const isNode = (value: unknown): value is Node =>
  Predicate.hasProperty(value, "_zod") && Predicate.hasProperty(value, "clone")

/** Returns a schema without its rules; `undefined` if it has none. */
export const relaxedZod = (schema: Foreign): Foreign | undefined =>
  isNode(schema) && isRuled(schema) ? relaxed(schema) : undefined

/** Members of a definition that are schemas, or lists of schemas. */
const members = [
  ...["element", "items", "rest", "catchall", "keyType", "valueType"],
  ...["options", "left", "right", "innerType", "in", "out"]
]

const partsOf = ({ _zod: { def } }: Node): ReadonlyArray<Node> =>
  [...members.flatMap((name) => def[name]), ...Object.values(def.shape ?? {}), def.getter?.()].filter(isNode)

const isRule = ({ type }: Definition, { _zod: { def } }: Check): boolean =>
  def.check === "custom" || (type === "date" && /^(greater|less)_than$/.test(def.check))

const isRuled = (root: Node): boolean =>
  reaches(root, partsOf, ({ _zod: { def } }) => def.checks?.some((check) => isRule(def, check)) ?? false)

const relaxed: (node: Node) => Node = Function.memoize((node: Node): Node => {
  if (!isRuled(node)) return node
  const { def } = node._zod
  const { checks, getter, shape } = def
  const within = (part: unknown): unknown =>
    Array.isArray(part) ? part.map(within) : isNode(part) ? relaxed(part) : part
  const changes = {
    ...Object.fromEntries(members.filter((name) => name in def).map((name) => [name, within(def[name])])),
    checks: checks?.filter((check) => !isRule(def, check)),
    ...(getter && { getter: () => relaxed(getter()) }),
    ...(shape && { shape: relaxedShape(shape) })
  }
  // A computed default is a getter, which has to stay one. Members with an underscore are caches of the original.
  const kept = Object.entries(Object.getOwnPropertyDescriptors(def)).filter(([name]) => !name.startsWith("_"))
  return node.clone(
    Object.defineProperties({}, { ...Object.fromEntries(kept), ...Object.getOwnPropertyDescriptors(changes) })
  )
})

/** The properties are getters, because an object may contain itself. */
const relaxedShape = (shape: Readonly<Record<string, Node>>): object => {
  const getterOf = (name: string) => ({ enumerable: true, configurable: true, get: () => relaxed(shape[name]!) })
  return Object.defineProperties({}, Object.fromEntries(Object.keys(shape).map((name) => [name, getterOf(name)])))
}
