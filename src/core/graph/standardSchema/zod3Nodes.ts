/** Traverses and copies Zod 3 schemas through their internal `_def`. */
import { Predicate, Record, type StandardSchema } from "effect"

export interface Definition {
  readonly typeName: string
  readonly checks?: ReadonlyArray<unknown>
  readonly effect?: { readonly type: string; readonly [member: string]: unknown }
  readonly schema?: Node
  readonly shape?: () => Readonly<Record<string, Node>>
  readonly getter?: () => Node
  /** The members of a discriminated union, by discriminator value. */
  readonly optionsMap?: ReadonlyMap<unknown, Node>
  readonly [member: string]: unknown
}

type Parsed =
  | { readonly success: true; readonly data: unknown }
  | { readonly success: false; readonly error: StandardSchema.StandardSchemaV1.FailureResult }

export type Node = StandardSchema.StandardSchemaV1 & {
  safeParse(input: unknown): Parsed
  readonly _def: Definition
  readonly constructor: new (definition: Definition) => Node
}

export const isNode = (value: unknown): value is Node =>
  Predicate.hasProperty(value, "_def") && Predicate.hasProperty(value._def, "typeName")

/** The properties of `_def` that hold nested schemas, or arrays of them. */
const childKeys = [
  ...["type", "items", "rest", "catchall", "keyType", "valueType", "schema"],
  ...["options", "left", "right", "innerType", "in", "out"]
]

export const childrenOf = ({ _def: def }: Node): ReadonlyArray<Node> =>
  [...childKeys.flatMap((name) => def[name]), ...Object.values(def.shape?.() ?? {}), def.getter?.()].filter(isNode)

/** Copies a schema, applying `rewrite` to its nested schemas and merging `changes` into its own definition. */
export const copyNode = (node: Node, rewrite: (child: Node) => Node, changes: Partial<Definition>): Node => {
  const { _def: def } = node
  const { getter, optionsMap, shape } = def
  const rewriteChild = (child: unknown): unknown =>
    Array.isArray(child) ? child.map(rewriteChild) : isNode(child) ? rewrite(child) : child
  return new node.constructor({
    ...def,
    ...Object.fromEntries(childKeys.filter((name) => name in def).map((name) => [name, rewriteChild(def[name])])),
    ...changes,
    ...(getter && { getter: () => rewrite(getter()) }),
    ...(shape && { shape: () => Record.map(shape(), rewrite) }),
    ...(optionsMap && { optionsMap: new Map([...optionsMap].map(([tag, member]) => [tag, rewrite(member)])) })
  })
}
