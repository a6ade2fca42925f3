/**
 * Speeds up repeated copying of a value that never changes, such as a run's input that is read in a loop. Most of the
 * time of an ordinary deep copy goes into discovering the value's structure, so a template does that only once.
 *
 * A lazy Proxy cannot replace these copies, because `structuredClone` cannot clone a Proxy.
 */
import { deepCopy } from "../../core/base/deepCopy.ts"
import { isMap, isSet, localPrototypeOf } from "../../core/base/realms.ts"

type Members = ReadonlyArray<unknown>

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

/** Makes a copy of one fixed value. */
type CopyTemplate = () => unknown

/** From this many properties on, copying an object with a spread is slower than with a loop. */
const minKeysForLoop = 128

/**
 * Returns `undefined` unless the value is a tree of plain data: no functions, no class instances, no object that occurs
 * twice, and no objects as Map keys.
 */
const buildTemplate = (value: object): CopyTemplate | undefined => {
  const seen = new Set<object>()
  let isTree = true
  const reject = () => {
    isTree = false
  }

  /** Returns a function that copies a container's members and passes the copies to `make`. */
  const containerCopier = (originals: Members, make: (copies: Members) => unknown): CopyTemplate => {
    const sources = originals.map(sourceOf)
    return () => {
      const copies = sources.slice()
      for (let index = 0; index < copies.length; index++) {
        const source = copies[index]
        if (typeof source === "function") copies[index] = source()
        else if (isObject(source)) copies[index] = { ...source }
      }
      return make(copies)
    }
  }

  /**
   * Decides how a property or element will be copied. A primitive is returned unchanged. An object without nested
   * objects is returned as a template to spread. Anything else becomes a function that makes the copy.
   */
  const sourceOf = (original: unknown): unknown => {
    if (!isObject(original)) return typeof original === "function" ? reject() : original
    if (!isTree || seen.has(original)) return reject()
    seen.add(original)
    const prototype = localPrototypeOf(original)
    if (prototype === Object.prototype) return objectSource(original)
    if (prototype === Date.prototype || prototype === Uint8Array.prototype) return () => deepCopy(original)
    if (prototype === Array.prototype && Array.isArray(original)) return containerCopier(original, (copies) => copies)
    if (prototype === Set.prototype && isSet(original))
      return containerCopier([...original], (copies) => new Set(copies))
    if (!(prototype === Map.prototype && isMap(original))) return reject()
    const keys = [...original.keys()]
    if (keys.some(isObject)) return reject()
    return containerCopier([...original.values()], (copies) => new Map(keys.map((key, index) => [key, copies[index]])))
  }

  const objectSource = (original: object): unknown => {
    const row: Record<string, unknown> = { ...original }
    const allKeys = Object.keys(row)
    if (allKeys.length >= minKeysForLoop && Object.getOwnPropertySymbols(row).length === 0)
      return containerCopier(Object.values(row), (copies) =>
        Object.setPrototypeOf(assignProperties(Object.create(null), allKeys, copies), Object.prototype)
      )
    const isInner = (key: string) => isObject(row[key]) || typeof row[key] === "function"
    if (!allKeys.some(isInner)) return row
    const keys = allKeys.filter(isInner)
    const inner = keys.map((key) => row[key])
    return containerCopier(inner, (copies) => assignProperties({ ...row }, keys, copies))
  }

  const copyRoot = containerCopier([value], ([copy]) => copy)
  seen.clear()
  return isTree ? copyRoot : undefined
}

const assignProperties = (row: Record<string, unknown>, keys: ReadonlyArray<string>, values: Members): object => {
  for (let index = 0; index < keys.length; index++) row[keys[index]!] = values[index]
  return row
}

/** A value only gets a template after this many copies, because building one is expensive. */
const copiesBeforeTemplate = 8

/** Maps each value to its template. A value without a template yet maps to the number of times it has been copied. */
const templates = new WeakMap<object, CopyTemplate | number | undefined>()

/** Returns the template for copying `value`, or `undefined` if the caller should make an ordinary deep copy. */
export const templateOf = (value: unknown): CopyTemplate | undefined => {
  if (!isObject(value)) return undefined
  const templateOrCount = templates.has(value) ? templates.get(value) : 1
  if (typeof templateOrCount !== "number") return templateOrCount
  templates.set(value, templateOrCount < copiesBeforeTemplate ? templateOrCount + 1 : buildTemplate(value))
  return undefined
}
