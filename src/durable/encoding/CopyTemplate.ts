/** Many copies of a value that never changes, such as the input of a loop. Its objects are searched once, which is most of the work of `copyOf`. */
import { deepCopy } from "../../core/base/deepCopy.ts"
import { isMap, isSet, localPrototypeOf } from "../../core/base/realms.ts"
import { isAlike } from "./objectTraversal.ts"

type Members = ReadonlyArray<unknown>

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

/** A copy, with its objects beside those of the value. Unlike a Map, that takes no time for each row until it is read. */
export class Copy {
  value: unknown
  /** The members of each list and the like, the inner ones first. */
  readonly groups: Array<{ readonly copies: Members; readonly parts: Members }> = []

  isOf(value: unknown): boolean {
    return this.groups.at(-1)?.parts[0] === value
  }

  forEach(f: (copy: object, part: object) => void): void {
    for (const { copies, parts } of this.groups)
      for (const [at, copy] of copies.entries()) if (isObject(copy) && isObject(parts[at])) f(copy, parts[at])
  }
}

/** Rows that the program has: a copy by the same template, or a function that finds the copy of an object. */
type Earlier = Copy | ((part: object) => object | undefined)

/** Makes a copy. With `earlier`, it has those rows, and is `undefined` if one of them is changed or missing. */
type Template = (earlier?: Earlier) => Copy | undefined

interface Copying {
  readonly groups: Copy["groups"]
  readonly earlier: Earlier | undefined
  isChanged: boolean
}

/** Number of properties from which `{ ...table }` is slower than a loop. */
const manyKeys = 128

/** Returns `undefined` if the value has anything but data, an object twice, or an object as the key of a Map. */
const prepare = (value: object): Template | undefined => {
  const seen = new Set<object>()
  let isTree = true
  const refuse = () => {
    isTree = false
  }

  /** Returns the function that makes an object from copies of its members. `inRows` says that they are rows, or within one. */
  const from = (parts: Members, inRows: boolean, make: (copies: Members) => unknown) => {
    const sources = parts.map((part) => sourceOf(part, inRows))
    return (copying: Copying): unknown => {
      const earlier = inRows ? copying.earlier : undefined
      const made = sources.slice()
      for (let at = 0; at < made.length; at++) {
        const source = made[at]
        if (typeof source === "function") made[at] = source(copying)
        else if (earlier === undefined && isObject(source)) made[at] = { ...source }
      }
      const copies =
        typeof earlier === "function"
          ? parts.map((part) => (isObject(part) ? earlier(part) : part))
          : (earlier?.groups[copying.groups.length]?.copies ?? made)
      copying.isChanged ||= copies !== made && !haveSameContents(copies, made)
      copying.groups.push({ copies, parts })
      return make(copies)
    }
  }

  /** Returns a primitive, a row of primitives, or the function that copies anything else. */
  const sourceOf = (part: unknown, inRow: boolean): unknown => {
    if (!isObject(part)) return typeof part === "function" ? refuse() : part
    if (!isTree || seen.has(part)) return refuse()
    seen.add(part)
    const prototype = localPrototypeOf(part)
    if (prototype === Object.prototype) return ofObject(part, inRow)
    if (prototype === Date.prototype || prototype === Uint8Array.prototype) return () => deepCopy(part)
    if (prototype === Array.prototype && Array.isArray(part)) return from(part, true, (copies) => copies.slice())
    if (prototype === Set.prototype && isSet(part)) return from([...part], true, (copies) => new Set(copies))
    if (!(prototype === Map.prototype && isMap(part))) return refuse()
    const keys = [...part.keys()]
    if (keys.some(isObject)) return refuse()
    return from([...part.values()], true, (copies) => new Map(keys.map((key, at) => [key, copies[at]])))
  }

  const ofObject = (part: object, inRow: boolean): unknown => {
    const row: Record<string, unknown> = { ...part }
    const all = Object.keys(row)
    if (all.length >= manyKeys && Object.getOwnPropertySymbols(row).length === 0)
      return from(Object.values(row), inRow, (copies) =>
        Object.setPrototypeOf(filled(Object.create(null), all, copies), Object.prototype)
      )
    const isInner = (key: string) => isObject(row[key]) || typeof row[key] === "function"
    if (!all.some(isInner)) return row
    const keys = all.filter(isInner)
    const inner = keys.map((key) => row[key])
    return from(inner, inRow, (copies) => filled({ ...row }, keys, copies))
  }

  const whole = from([value], false, ([copy]) => copy)
  seen.clear()
  if (!isTree) return undefined
  return (earlier) => {
    const copy = new Copy()
    const copying = { groups: copy.groups, earlier, isChanged: false }
    copy.value = whole(copying)
    return copying.isChanged ? undefined : copy
  }
}

/** Whether each row has the very primitives and objects of the one beside it. */
const haveSameContents = (rows: Members, others: Members): boolean => {
  let at = 0
  const isRow = (_: object, other: object) => other === others[at]
  while (at < rows.length && isAlike(rows[at], others[at], isRow)) at++
  return at === rows.length
}

const filled = (row: Record<string, unknown>, keys: ReadonlyArray<string>, values: Members): object => {
  for (let at = 0; at < keys.length; at++) row[keys[at]!] = values[at]
  return row
}

/** Number of copies of a value from which a template pays. */
const often = 8

/** Before a value has its template, the number of its copies. */
const templates = new WeakMap<object, Template | number | undefined>()

/** Returns the template for the next copy of a value; `undefined` if `copyOf` has to make that copy. */
export const templateOf = (value: unknown): Template | undefined => {
  if (!isObject(value)) return undefined
  const known = templates.has(value) ? templates.get(value) : 1
  if (typeof known !== "number") return known
  templates.set(value, known < often ? known + 1 : prepare(value))
  return undefined
}
