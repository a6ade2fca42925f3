/** What the output type of a Standard Schema contains, by its JSON Schema. */
import { Function, type JsonSchema, Predicate } from "effect"
import { documentOf, targetOf } from "./description.ts"
import type { Foreign } from "./library.ts"

type Node = JsonSchema.JsonSchema

const outputOf = Function.memoize((schema: Foreign): Node => documentOf(schema, "output") ?? {})

/** Whether the property of a value at a path is certainly not in the output type. In a union, no member that fits may declare it. */
export const isUndeclared = (schema: Foreign, value: unknown, path: ReadonlyArray<string>): boolean => {
  const root = outputOf(schema)
  const mayDeclare = (node: unknown, part: unknown, depth: number, within: ReadonlyArray<unknown>): boolean => {
    if (!Predicate.isObject(node)) return node !== false
    const key = path[depth]
    if (key === undefined) return true
    if (within.includes(node)) return false
    const members = Predicate.isString(node.$ref)
      ? [targetOf(root, node.$ref)]
      : (node.anyOf ?? node.oneOf ?? node.allOf)
    if (Array.isArray(members)) return members.some((member) => mayDeclare(member, part, depth, [...within, node]))
    if (node.type === undefined) return true
    if (![node.type].flat().includes(Array.isArray(part) ? "array" : "object") || hasOtherTag(node, part)) return false
    const child = Array.isArray(part)
      ? (at(node.prefixItems, key) ?? node.items)
      : (at(node.properties, key) ?? node.patternProperties ?? node.additionalProperties)
    return mayDeclare(child, at(part, key), depth + 1, [])
  }
  return !mayDeclare(root, value, 0, [])
}

const at = (whole: unknown, key: string): unknown =>
  Predicate.hasProperty(whole, key) && Object.hasOwn(whole, key) ? whole[key] : undefined

/** Whether a literal property shows that a value is another member of a union. */
const hasOtherTag = ({ properties }: Node, value: unknown): boolean =>
  Object.entries(properties ?? {}).some(([key, property]) => {
    const [tag, literal] = [at(value, key), at(property, "const")]
    const allowed = literal === undefined ? at(property, "enum") : [literal]
    return /^(string|number|boolean)$/.test(typeof tag) && Array.isArray(allowed) && !allowed.includes(tag)
  })
