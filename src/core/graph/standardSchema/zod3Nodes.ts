/** Reads and copies the schemas of Zod 3. */
import { Predicate, Record, type StandardSchema } from "effect"

export interface Definition {
  readonly typeName: string
  readonly checks?: ReadonlyArray<unknown>
  readonly effect?: { readonly type: string; readonly [member: string]: unknown }
  readonly schema?: Node
  readonly shape?: () => Readonly<Record<string, Node>>
  readonly getter?: () => Node
  /** Members of a discriminated union, by tag. */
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

/** Members of a definition that are schemas, or lists of schemas. */
const members = [
  ...["type", "items", "rest", "catchall", "keyType", "valueType", "schema"],
  ...["options", "left", "right", "innerType", "in", "out"]
]

export const partsOf = ({ _def: def }: Node): ReadonlyArray<Node> =>
  [...members.flatMap((name) => def[name]), ...Object.values(def.shape?.() ?? {}), def.getter?.()].filter(isNode)

/** Returns a copy of a schema, with its parts rewritten, and with changes of its own definition. */
export const copyOf = (node: Node, rewrite: (part: Node) => Node, changes: Partial<Definition>): Node => {
  const { _def: def } = node
  const { getter, optionsMap, shape } = def
  const within = (part: unknown): unknown =>
    Array.isArray(part) ? part.map(within) : isNode(part) ? rewrite(part) : part
  return new node.constructor({
    ...def,
    ...Object.fromEntries(members.filter((name) => name in def).map((name) => [name, within(def[name])])),
    ...changes,
    ...(getter && { getter: () => rewrite(getter()) }),
    ...(shape && { shape: () => Record.map(shape(), rewrite) }),
    ...(optionsMap && { optionsMap: new Map([...optionsMap].map(([tag, member]) => [tag, rewrite(member)])) })
  })
}
