/**
 * Finds the keys of some JSON that a Standard Schema ignores, such as `dryrun` for `dryRun`. The standard has no option
 * to reject them, so we look at what the schema does: a key is dropped if it is missing from the stored value, and if
 * its content makes no difference. The second condition spares a key that a transform reads and then leaves out.
 */
import { Function, Iterable, Predicate, Result } from "effect"
import { maxIssues } from "../../core/base/boundedIssues.ts"
import type { ForeignSchema } from "../../core/graph/standardSchema/safeCalls.ts"
import { findUndeclaredKeys, shapeOf } from "../../core/graph/standardSchema/shape.ts"
import { decodeJson, encodeJson } from "../../core/graph/standardSchema/storedJson.ts"
import { isYup } from "../../core/graph/standardSchema/yup.ts"

type Path = ReadonlyArray<string | number>

/** The places where one key occurs in the input, but not in the stored value. */
interface MissingKey {
  readonly firstPath: Path
  readonly parents: Set<unknown>
}

/** Returns one path for each dropped key. The keys of `previous`, a value that the run already has, do not count. */
export const findDroppedKeys = (source: ForeignSchema, json: unknown, previous: unknown): ReadonlyArray<Path> => {
  // Yup passes undeclared keys on, like ArkType, but its option to remove them would also empty every record.
  if (isYup(source)) {
    const isNew = (path: Path) => path.map(String).reduce(childOf, previous) === undefined
    return [...Iterable.take(Iterable.filter(findUndeclaredKeys(shapeOf(source), json), isNew), maxIssues)]
  }
  const schema = withoutUndeclaredKeys(source)
  const toStored = (input: unknown): string | undefined => {
    const encoded = Result.flatMap(decodeJson(schema, input), (value) => encodeJson(schema, value))
    return Result.getOrUndefined(Result.map(encoded, (stored) => JSON.stringify(stored)))
  }
  const stored = toStored(json)
  // A value that cannot be stored is rejected when it is written.
  if (stored === undefined) return []
  const isIgnored = (name: string, { parents }: MissingKey): boolean => {
    const probe = JSON.stringify(json, function (this: unknown, key, value) {
      return key === name && parents.has(this) ? { otherContent: true } : value
    })
    const result = toStored(JSON.parse(probe))
    // With a computed default, such as the current time, every result differs. So a difference proves nothing then.
    return result !== undefined && (result === stored || toStored(json) !== stored)
  }
  return [...findMissingKeys(json, JSON.parse(stored), previous)]
    .filter(([name, missing]) => isIgnored(name, missing))
    .map(([, { firstPath }]) => firstPath)
}

/** ArkType passes undeclared keys on by default, but handlers cannot see them in the type, so they are ignored too. */
const withoutUndeclaredKeys = Function.memoize(
  (schema: ForeignSchema): ForeignSchema =>
    Predicate.hasProperty(schema, "onDeepUndeclaredKey") && Predicate.isFunction(schema.onDeepUndeclaredKey)
      ? schema.onDeepUndeclaredKey("delete")
      : schema
)

const childOf = (parent: unknown, key: string): unknown =>
  Predicate.hasProperty(parent, key) && Object.hasOwn(parent, key) ? parent[key] : undefined

const findMissingKeys = (json: unknown, stored: unknown, previous: unknown): ReadonlyMap<string, MissingKey> => {
  const missing = new Map<string, MissingKey>()
  const path: Array<string | number> = []
  const visit = (parent: unknown, stored: unknown, previous: unknown): void => {
    if (!Predicate.isObjectKeyword(parent) || !Predicate.isObjectKeyword(stored)) return
    for (const [key, child] of Object.entries(parent)) {
      path.push(Array.isArray(parent) ? Number(key) : key)
      if (Object.hasOwn(stored, key)) visit(child, childOf(stored, key), childOf(previous, key))
      else if (childOf(previous, key) === undefined) {
        // Each key costs a decoding of the whole input, so their number is limited.
        if (!missing.has(key) && missing.size < maxIssues)
          missing.set(key, { firstPath: [...path], parents: new Set() })
        missing.get(key)?.parents.add(parent)
      }
      path.pop()
    }
  }
  visit(json, stored, previous)
  return missing
}
