/**
 * Speeds up repeated copying of a value that never changes, such as a run's input that is read in a loop. Most of the
 * time of an ordinary deep copy goes into discovering the value's structure, so a template does that only once.
 *
 * A lazy Proxy cannot replace these copies, because `structuredClone` cannot clone a Proxy.
 */
import { deepCopy } from "../../core/base/deepCopy.ts"
import { isMap, isSet, localPrototypeOf } from "../../core/base/realms.ts"
import { isAlike } from "./objectTraversal.ts"

type Members = ReadonlyArray<unknown>

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

/**
 * A copy of a value, which pairs each copied object with its original. The pairs are kept in parallel arrays, because
 * filling a Map for every copy would be slow.
 */
export class Copy {
  value: unknown
  /** The members of each container (array, Set, Map or object), innermost first. */
  readonly groups: Array<{ readonly copies: Members; readonly originals: Members }> = []

  isCopyOf(value: unknown): boolean {
    return this.groups.at(-1)?.originals[0] === value
  }

  forEach(f: (copy: object, original: object) => void): void {
    for (const { copies, originals } of this.groups)
      for (const [index, copy] of copies.entries())
        if (isObject(copy) && isObject(originals[index])) f(copy, originals[index])
  }
}

/**
 * Copies that user code already holds, and that should be reused. This is either a previous `Copy` of the same value,
 * or a function that finds the existing copy of an object.
 */
type ReusableCopies = Copy | ((original: object) => object | undefined)

/**
 * Makes a copy of one fixed value. If `reusable` is given, it supplies the elements of arrays, Sets and Maps. Returns
 * `undefined` if such an element is missing or has been modified.
 */
type CopyTemplate = (reusable?: ReusableCopies) => Copy | undefined

interface Copying {
  readonly groups: Copy["groups"]
  readonly reusable: ReusableCopies | undefined
  isChanged: boolean
}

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

  /**
   * Returns a function that copies a container's members and passes the copies to `make`. `inRows` is true inside an
   * array, Set or Map, where existing copies may be reused.
   */
  const containerCopier = (originals: Members, inRows: boolean, make: (copies: Members) => unknown) => {
    const sources = originals.map((original) => sourceOf(original, inRows))
    return (copying: Copying): unknown => {
      const reusable = inRows ? copying.reusable : undefined
      const memberCopies = sources.slice()
      for (let index = 0; index < memberCopies.length; index++) {
        const source = memberCopies[index]
        if (typeof source === "function") memberCopies[index] = source(copying)
        else if (reusable === undefined && isObject(source)) memberCopies[index] = { ...source }
      }
      const copies =
        typeof reusable === "function"
          ? originals.map((original) => (isObject(original) ? reusable(original) : original))
          : (reusable?.groups[copying.groups.length]?.copies ?? memberCopies)
      copying.isChanged ||= copies !== memberCopies && !haveSameContents(copies, memberCopies)
      copying.groups.push({ copies, originals })
      return make(copies)
    }
  }

  /**
   * Decides how a property or element will be copied. A primitive is returned unchanged. An object without nested
   * objects is returned as a template to spread. Anything else becomes a function that makes the copy.
   */
  const sourceOf = (original: unknown, inRow: boolean): unknown => {
    if (!isObject(original)) return typeof original === "function" ? reject() : original
    if (!isTree || seen.has(original)) return reject()
    seen.add(original)
    const prototype = localPrototypeOf(original)
    if (prototype === Object.prototype) return objectSource(original, inRow)
    if (prototype === Date.prototype || prototype === Uint8Array.prototype) return () => deepCopy(original)
    if (prototype === Array.prototype && Array.isArray(original))
      return containerCopier(original, true, (copies) => copies.slice())
    if (prototype === Set.prototype && isSet(original))
      return containerCopier([...original], true, (copies) => new Set(copies))
    if (!(prototype === Map.prototype && isMap(original))) return reject()
    const keys = [...original.keys()]
    if (keys.some(isObject)) return reject()
    return containerCopier(
      [...original.values()],
      true,
      (copies) => new Map(keys.map((key, index) => [key, copies[index]]))
    )
  }

  const objectSource = (original: object, inRow: boolean): unknown => {
    const row: Record<string, unknown> = { ...original }
    const allKeys = Object.keys(row)
    if (allKeys.length >= minKeysForLoop && Object.getOwnPropertySymbols(row).length === 0)
      return containerCopier(Object.values(row), inRow, (copies) =>
        Object.setPrototypeOf(assignProperties(Object.create(null), allKeys, copies), Object.prototype)
      )
    const isInner = (key: string) => isObject(row[key]) || typeof row[key] === "function"
    if (!allKeys.some(isInner)) return row
    const keys = allKeys.filter(isInner)
    const inner = keys.map((key) => row[key])
    return containerCopier(inner, inRow, (copies) => assignProperties({ ...row }, keys, copies))
  }

  const copyRoot = containerCopier([value], false, ([copy]) => copy)
  seen.clear()
  if (!isTree) return undefined
  return (reusable) => {
    const copy = new Copy()
    const copying = { groups: copy.groups, reusable, isChanged: false }
    copy.value = copyRoot(copying)
    return copying.isChanged ? undefined : copy
  }
}

/**
 * Whether each element of `rows` holds the same primitives, and the very same nested objects, as its counterpart in
 * `others`.
 */
const haveSameContents = (rows: Members, others: Members): boolean => {
  let index = 0
  const isRow = (_: object, other: object) => other === others[index]
  while (index < rows.length && isAlike(rows[index], others[index], isRow)) index++
  return index === rows.length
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
