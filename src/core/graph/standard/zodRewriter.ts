/** Copies of schemas of Zod 4 and `zod/mini` with some of their parts changed. */
import { Function, Predicate } from "effect"
import { reaches } from "../../base/reaches.ts"

export interface ZodCheck {
  readonly _zod: { readonly def: { readonly check: string } }
}

export interface ZodDefinition {
  readonly type: string
  readonly checks?: ReadonlyArray<ZodCheck>
  readonly shape?: Readonly<Record<string, Node>>
  readonly getter?: () => Node
  readonly transform?: (...given: ReadonlyArray<unknown>) => unknown
  readonly [member: string]: unknown
}

interface Node {
  readonly _zod: { readonly def: ZodDefinition }
  clone(definition: object): this
}

/**
 * Returns a function that rewrites a schema. `change` returns the new members for the definition of a part. If it changes no part, the
 * function returns `undefined`.
 */
export const zodRewriter = (
  change: (definition: ZodDefinition) => Partial<ZodDefinition> | undefined
): (<S extends object>(schema: S) => S | undefined) => {
  const rewrite: (node: Node) => Node = Function.memoize((node: Node): Node => {
    if (!reaches(node, partsOf, ({ _zod }) => change(_zod.def) !== undefined)) return node
    const { def } = node._zod
    const { getter, shape } = def
    const within = (part: unknown): unknown =>
      Array.isArray(part) ? part.map(within) : isNode(part) ? rewrite(part) : part
    const changes = {
      ...Object.fromEntries(members.filter((name) => name in def).map((name) => [name, within(def[name])])),
      ...(getter && { getter: () => rewrite(getter()) }),
      ...(shape && { shape: mapLazily(shape, rewrite) }),
      ...change(def)
    }
    // A computed default is a getter, which has to stay one. Members with an underscore are caches of the original.
    const kept = Object.entries(Object.getOwnPropertyDescriptors(def)).filter(([name]) => !name.startsWith("_"))
    return node.clone(
      Object.defineProperties({}, { ...Object.fromEntries(kept), ...Object.getOwnPropertyDescriptors(changes) })
    )
  })
  return <S extends object>(schema: S) => {
    const rewritten: object = isNode(schema) ? rewrite(schema) : schema
    // A clone has the class of its original.
    return rewritten === schema ? undefined : (rewritten as S)
  }
}

/** Whether a schema may have a part that passes a test. */
export const zodMayHave = (schema: object, test: (definition: ZodDefinition) => boolean): boolean =>
  !isNode(schema) || reaches(schema, partsOf, ({ _zod }) => test(_zod.def))

const isNode = (value: unknown): value is Node =>
  Predicate.hasProperty(value, "_zod") && Predicate.hasProperty(value, "clone")

/** Members of a definition that are schemas, or lists of schemas. */
const members = [
  ...["element", "items", "rest", "catchall", "keyType", "valueType"],
  ...["options", "left", "right", "innerType", "in", "out"]
]

const partsOf = ({ _zod: { def } }: Node): ReadonlyArray<Node> =>
  [...members.flatMap((name) => def[name]), ...Object.values(def.shape ?? {}), def.getter?.()].filter(isNode)

/** The properties are getters, because an object may contain itself. */
const mapLazily = (shape: Readonly<Record<string, Node>>, f: (node: Node) => Node): object => {
  const getterOf = (name: string) => ({ enumerable: true, configurable: true, get: () => f(shape[name]!) })
  return Object.defineProperties({}, Object.fromEntries(Object.keys(shape).map((name) => [name, getterOf(name)])))
}
