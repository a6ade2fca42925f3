/** Copies of schemas of Zod 4 and `zod/mini` with some of their parts changed. */
import { Function, Predicate } from "effect"
import { reaches } from "../../base/graphSearch.ts"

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
    const changed = change(def)
    const checks = changed?.checks ?? def.checks
    const changes = {
      ...Object.fromEntries(members.filter((name) => name in def).map((name) => [name, within(def[name])])),
      ...(getter && { getter: () => rewrite(getter()) }),
      ...(shape && { shape: mapLazily(shape, rewrite) }),
      ...changed,
      ...(checks && { checks: checks.map(rewriteCheck) })
    }
    // A computed default is a getter, which has to stay one. Members with an underscore are caches of the original.
    const kept = Object.entries(Object.getOwnPropertyDescriptors(def)).filter(([name]) => !name.startsWith("_"))
    return node.clone(
      Object.defineProperties({}, { ...Object.fromEntries(kept), ...Object.getOwnPropertyDescriptors(changes) })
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
  [
    ...members.flatMap((name) => def[name]),
    ...Object.values(def.shape ?? {}),
    def.getter?.(),
    ...(def.checks ?? []).flatMap(schemasInCheck)
  ].filter(isNode)

/** A string format is both a schema and a check, as in `z.string().check(z.stringFormat("sku", isListed))`. */
const isFormat = (check: ZodCheck): check is ZodCheck & Node =>
  check._zod.def.check === "string_format" && isNode(check)

const schemasInCheck = (check: ZodCheck): ReadonlyArray<unknown> =>
  isFormat(check) ? [check] : [check._zod.def.schema, ...Object.values(check._zod.def.shape ?? {})]

/** The properties are getters, because an object may contain itself. */
const mapLazily = (shape: Readonly<Record<string, Node>>, f: (node: Node) => Node): object => {
  const getterOf = (name: string) => ({ enumerable: true, configurable: true, get: () => f(shape[name]!) })
  return Object.defineProperties({}, Object.fromEntries(Object.keys(shape).map((name) => [name, getterOf(name)])))
}
