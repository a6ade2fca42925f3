import { isDate, isMap, isSet, localPrototypeOf } from "./realms.ts"

type Fields = Record<string, unknown>

/** Contents of data at one time, so that changes within it can be taken back. Unlike a copy, this leaves each object the same one. */
export class Contents {
  /** Noted objects, in groups such as the rows of a list, with their shallow copies. */
  private groups: Array<{ readonly parts: ReadonlyArray<unknown>; readonly before: ReadonlyArray<unknown> }> = []
  /** Noted objects that have others within them. To note a flat row twice costs less than to look it up. */
  private readonly nested = new Set<object>()
  private notes = 0

  /** Notes the objects of a value that are not noted yet. `isData` chooses instances of classes that count as plain objects. */
  note(value: unknown, isData?: (instance: object) => boolean): void {
    // A loop of updates brings the same rows each time, in a new list. Then all objects are looked up.
    const isLoop = ++this.notes > fewNotes
    const open: Array<ReadonlyArray<unknown>> = [[value]]
    for (const parts of open) {
      const before = new Array<unknown>(parts.length)
      for (let at = 0; at < parts.length; at++) {
        const part = parts[at]
        if (!isObject(part) || (isLoop && this.nested.has(part))) continue
        if (!isLoop && part !== value && isFlatRow(part)) before[at] = { ...part }
        else if (isDate(part)) before[at] = part.getTime()
        else if (!this.nested.has(part) && (plain.includes(localPrototypeOf(part)) || isData?.(part))) {
          this.nested.add(part)
          const copy = shallowCopyOf(part)
          before[at] = copy
          open.push(Array.isArray(copy) ? copy : isMap(copy) ? [...copy.values()] : Object.values(copy))
        }
      }
      this.groups.push({ parts, before })
    }
  }

  restore(): void {
    // The first note of an object counts.
    for (const { before, parts } of this.groups.reverse())
      for (const [at, part] of parts.entries()) if (isObject(part)) refill(part, before[at])
    this.forget()
  }

  forget(): void {
    this.groups = []
    this.nested.clear()
  }
}

const fewNotes = 8

const plain: ReadonlyArray<unknown> = [Object.prototype, Array.prototype, Map.prototype, Set.prototype, null]

const isObject = (value: unknown): value is Fields => typeof value === "object" && value !== null

const isFlatRow = (value: Fields): boolean => {
  if (localPrototypeOf(value) !== Object.prototype) return false
  for (const key in value) if (isObject(value[key])) return false
  return true
}

const shallowCopyOf = (value: object): object => {
  if (isMap(value) || isSet(value)) return new Map(value.entries())
  return Array.isArray(value) ? value.slice() : { ...value }
}

const refill = (value: object, before: unknown): void => {
  if (isDate(value) && typeof before === "number") value.setTime(before)
  else if ((isMap(value) || isSet(value)) && before instanceof Map) {
    if (Object.isFrozen(value)) return
    value.clear()
    for (const [key, inner] of before) isMap(value) ? value.set(key, inner) : value.add(inner)
  } else if (isObject(before)) {
    // `Reflect` does not throw for a frozen object.
    for (const key of Object.keys(value)) if (!Object.hasOwn(before, key)) Reflect.deleteProperty(value, key)
    for (const [key, inner] of Object.entries(before)) Reflect.set(value, key, inner)
    if (Array.isArray(before)) Reflect.set(value, "length", before.length)
  }
}
