import { isDate, isMap, isSet, localPrototypeOf } from "./realms.ts"

type Fields = Record<string, unknown>

/**
 * Records the contents of some objects, so that in-place mutations can be reverted later. Unlike swapping in a deep
 * copy, `restore` writes the old contents back into the same objects, so existing references stay valid.
 */
export class MutationSnapshot {
  /** Recorded values in batches, such as the elements of one array. `before[i]` is a shallow copy of `values[i]`. */
  private groups: Array<{ readonly values: ReadonlyArray<unknown>; readonly before: ReadonlyArray<unknown> }> = []
  /**
   * The objects that are already recorded. We normally leave out objects with only primitive fields, because copying
   * such an object twice is cheaper than looking it up here.
   */
  private readonly visited = new Set<object>()
  private recordCount = 0

  /** Records every object reachable from `value`. Class instances are skipped unless `isData` returns true for them. */
  record(value: unknown, isData?: (instance: object) => boolean): void {
    // If `record` is called many times, a loop is probably updating the same objects. To avoid copying them on every
    // call, we then track all objects in `visited`, even those with only primitive fields.
    const isLoop = ++this.recordCount > loopThreshold
    const pending: Array<ReadonlyArray<unknown>> = [[value]]
    for (const values of pending) {
      const before = new Array<unknown>(values.length)
      for (let index = 0; index < values.length; index++) {
        const candidate = values[index]
        if (!isObject(candidate) || (isLoop && this.visited.has(candidate))) continue
        if (!isLoop && candidate !== value && isFlatObject(candidate)) before[index] = { ...candidate }
        else if (isDate(candidate)) before[index] = candidate.getTime()
        else if (
          !this.visited.has(candidate) &&
          (plainPrototypes.includes(localPrototypeOf(candidate)) || isData?.(candidate))
        ) {
          this.visited.add(candidate)
          const copy = shallowCopyOf(candidate)
          before[index] = copy
          pending.push(Array.isArray(copy) ? copy : isMap(copy) ? [...copy.values()] : Object.values(copy))
        }
      }
      this.groups.push({ values, before })
    }
  }

  restore(): void {
    // Restore in reverse, so that the oldest copy wins if an object was recorded twice.
    for (const { before, values } of this.groups.reverse())
      for (const [index, candidate] of values.entries())
        if (isObject(candidate)) restoreContents(candidate, before[index])
    this.clear()
  }

  clear(): void {
    this.groups = []
    this.visited.clear()
  }
}

const loopThreshold = 8

const plainPrototypes: ReadonlyArray<unknown> = [Object.prototype, Array.prototype, Map.prototype, Set.prototype, null]

const isObject = (value: unknown): value is Fields => typeof value === "object" && value !== null

const isFlatObject = (value: Fields): boolean => {
  if (localPrototypeOf(value) !== Object.prototype) return false
  for (const key in value) if (isObject(value[key])) return false
  return true
}

const shallowCopyOf = (value: object): object => {
  if (isMap(value) || isSet(value)) return new Map(value.entries())
  return Array.isArray(value) ? value.slice() : { ...value }
}

const restoreContents = (value: object, before: unknown): void => {
  if (isDate(value) && typeof before === "number") value.setTime(before)
  else if ((isMap(value) || isSet(value)) && before instanceof Map) {
    if (Object.isFrozen(value)) return
    value.clear()
    for (const [key, member] of before) isMap(value) ? value.set(key, member) : value.add(member)
  } else if (isObject(before)) {
    // Use `Reflect`, because `delete` and assignment would throw for a frozen object.
    for (const key of Object.keys(value)) if (!Object.hasOwn(before, key)) Reflect.deleteProperty(value, key)
    for (const [key, member] of Object.entries(before)) Reflect.set(value, key, member)
    if (Array.isArray(before)) Reflect.set(value, "length", before.length)
  }
}
