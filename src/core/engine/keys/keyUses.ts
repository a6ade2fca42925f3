/**
 * What a visit of a durable run has used its keys for, beside its payload. The metadata of the run has this until its next visit has
 * written something. A retry that goes back reads them, so that no other request gets a key that a partner knows.
 */
import { Predicate, Redacted } from "effect"
import { isError } from "../../base/errorLine.ts"
import { hash } from "../../base/hash.ts"
import { readUse, useKinds } from "../storedNames.ts"
import { first, type WorkId } from "./idempotencyKeys.ts"

export type UseKind = keyof typeof useKinds

/** Use of a key by the work itself, by a catch, or by a function that has more input than the payload. */
export type KeyUse = "work" | "catch" | { readonly input: unknown }

/** Returns the name of a piece of work, which is the same in each visit. */
export const pieceOf = ({ branch, call }: Pick<WorkId, "branch" | "call"> = first): string => {
  if (call !== undefined) return call.slice(call.indexOf("/"))
  return branch === undefined ? "" : `.${branch.name}`
}

/** Returns the name of a use within its visit. */
export const useName = (kind: UseKind, generation?: WorkId): string => `${useKinds[kind]}${pieceOf(generation)}`

/** Returns the uses of a visit among metadata, by their names. */
export const usesIn = (metadata: Iterable<readonly [string, number]>, seq: number): Array<[string, number]> =>
  [...metadata].flatMap(([name, value]) => {
    const use = readUse(name)
    return use?.seq === seq ? [[use.name, value]] : []
  })

/** Returns a number that is the same for values with the same content, in every process. It is stored, and may never change. */
export const fingerprintOf = (value: unknown, seen: WeakMap<object, string> = new WeakMap()): number =>
  Number.parseInt(hash(textOf(value, seen)).slice(-10), 36)

/** These values have no schema, and may be anything. `seen` has the texts of objects, and an empty one for those that contain `value`. */
const textOf = (value: unknown, seen: WeakMap<object, string>): string => {
  if (typeof value === "function") return "function"
  if (typeof value !== "object" || value === null) return `${typeof value} ${JSON.stringify(String(value))}`
  if (!seen.has(value)) {
    seen.set(value, "")
    seen.set(value, hash(`${contentOf(value, (inner) => textOf(inner, seen))}`))
  }
  return seen.get(value)!
}

const contentOf = (value: object, text: (inner: unknown) => string): ReadonlyArray<string> => {
  if (Redacted.isRedacted(value)) return [text(Redacted.value(value))]
  if (Array.isArray(value)) return value.map(text)
  if (value instanceof Map || value instanceof Set) return Array.from<unknown, string>(value, text).sort()
  // The stack of an error differs between processes.
  if (isError(value)) return [text(value.name), text(value.message), text({ ...value, stack: undefined })]
  if (Predicate.hasProperty(value, "toJSON") && Predicate.isFunction(value.toJSON)) return [text(value.toJSON())]
  return Object.entries(value)
    .map(([key, inner]) => `${text(key)}:${text(inner)}`)
    .sort()
}
