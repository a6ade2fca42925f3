/** Creates modified copies of Zod 4 and `zod/mini` schemas, for example to remove their refinements. */
import { Function, Predicate } from "effect"
import { someReachable } from "../../base/graphSearch.ts"

export interface ZodCheck {
  readonly _zod: {
    readonly def: {
      readonly check: string
      /** The schema of a `z.property` check. */
      readonly schema?: Node
      /** The schemas of a `z.properties` check. */
      readonly shape?: Readonly<Record<string, Node>>
    }
    readonly constr: new (definition: object) => ZodCheck
  }
}

export interface ZodDefinition {
  readonly type: string
  readonly checks?: ReadonlyArray<ZodCheck>
  readonly shape?: Readonly<Record<string, Node>>
  readonly getter?: () => Node
  readonly transform?: (...args: ReadonlyArray<unknown>) => unknown
  readonly [member: string]: unknown
}

interface Node {
  readonly _zod: { readonly def: ZodDefinition }
  clone(definition: object): this
}

/**
 * Creates a rewriter: a function that copies a schema, or returns `undefined` if there is nothing to change. The
 * rewriter calls `change` on each nested schema's definition, and merges the result into the copy.
 */
export const zodRewriter = (
  change: (definition: ZodDefinition) => Partial<ZodDefinition> | undefined
): (<S extends object>(schema: S) => S | undefined) => {
  const rewrite: (node: Node) => Node = Function.memoize((node: Node): Node => {
    if (!someReachable(node, childrenOf, ({ _zod }) => change(_zod.def) !== undefined)) return node
    const { def } = node._zod
    const { getter, shape } = def
    const rewriteChild = (child: unknown): unknown =>
      Array.isArray(child) ? child.map(rewriteChild) : isNode(child) ? rewrite(child) : child
    const changed = change(def)
    const checks = changed?.checks ?? def.checks
    const changes = {
      ...Object.fromEntries(childKeys.filter((name) => name in def).map((name) => [name, rewriteChild(def[name])])),
      ...(getter && { getter: () => rewrite(getter()) }),
      ...(shape && { shape: mapLazily(shape, rewrite) }),
      ...changed,
      ...(checks && { checks: checks.map(rewriteCheck) })
    }
    // Copy property descriptors, because a computed default is a getter and must stay one. Skip names that start with
    // `_`, which are the original's caches.
    const descriptors = Object.entries(Object.getOwnPropertyDescriptors(def)).filter(([name]) => !name.startsWith("_"))
    return node.clone(
      Object.defineProperties({}, { ...Object.fromEntries(descriptors), ...Object.getOwnPropertyDescriptors(changes) })
    )
  })
  const rewriteCheck = (check: ZodCheck): ZodCheck | Node => {
    const { constr, def } = check._zod
    if (def.schema) return new constr({ ...def, schema: rewrite(def.schema) })
    if (def.shape) return new constr({ ...def, shape: mapLazily(def.shape, rewrite) })
    return isFormat(check) ? rewrite(check) : check
  }
  return <S extends object>(schema: S) => {
    const rewritten: object = isNode(schema) ? rewrite(schema) : schema
    // The cast is safe because a clone has the same class as its original.
    return rewritten === schema ? undefined : (rewritten as S)
  }
}

/** Whether any node of a Zod schema passes `test`. Assumes true if the schema cannot be inspected. */
export const zodMayHave = (schema: object, test: (definition: ZodDefinition) => boolean): boolean =>
  !isNode(schema) || someReachable(schema, childrenOf, ({ _zod }) => test(_zod.def))

const isNode = (value: unknown): value is Node =>
  Predicate.hasProperty(value, "_zod") && Predicate.hasProperty(value, "clone")

/** The properties of a Zod definition that hold nested schemas, or arrays of them. */
const childKeys = [
  ...["element", "items", "rest", "catchall", "keyType", "valueType"],
  ...["options", "left", "right", "innerType", "in", "out"]
]

const childrenOf = ({ _zod: { def } }: Node): ReadonlyArray<Node> =>
  [
    ...childKeys.flatMap((name) => def[name]),
    ...Object.values(def.shape ?? {}),
    def.getter?.(),
    ...(def.checks ?? []).flatMap(schemasInCheck)
  ].filter(isNode)

/** A string format is both a schema and a check, as in `z.string().check(z.stringFormat("sku", isListed))`. */
const isFormat = (check: ZodCheck): check is ZodCheck & Node =>
  check._zod.def.check === "string_format" && isNode(check)

const schemasInCheck = (check: ZodCheck): ReadonlyArray<unknown> =>
  isFormat(check) ? [check] : [check._zod.def.schema, ...Object.values(check._zod.def.shape ?? {})]

/** Maps an object's shape through getters, because mapping a recursive schema eagerly would never end. */
const mapLazily = (shape: Readonly<Record<string, Node>>, f: (node: Node) => Node): object => {
  const getterOf = (name: string) => ({ enumerable: true, configurable: true, get: () => f(shape[name]!) })
  return Object.defineProperties({}, Object.fromEntries(Object.keys(shape).map((name) => [name, getterOf(name)])))
}
