/** Contents of data at one time, so that changes within it can be taken back. Unlike a copy, this leaves each object the same one. */
export class Contents {
  private readonly restorers = new Map<object, () => void>()

  /** Notes the objects of a value that are not noted yet. `isData` chooses instances of classes that count as plain objects. */
  note(value: unknown, isData?: (instance: object) => boolean): void {
    const open = [value]
    for (const part of open) {
      if (typeof part !== "object" || part === null || this.restorers.has(part)) continue
      if (!(plain.includes(Object.getPrototypeOf(part)) || part instanceof Date || isData?.(part))) continue
      const noted = contentsOf(part)
      this.restorers.set(part, noted.restore)
      for (const inner of noted.inner) if (typeof inner === "object") open.push(inner)
    }
  }

  restore(): void {
    for (const restore of this.restorers.values()) restore()
    this.forget()
  }

  forget(): void {
    this.restorers.clear()
  }
}

const plain = [Object.prototype, Array.prototype, Map.prototype, Set.prototype, null]

const contentsOf = (value: object): { readonly inner: Iterable<unknown>; restore(): void } => {
  if (value instanceof Date) {
    const time = value.getTime()
    return { inner: [], restore: () => value.setTime(time) }
  }
  if (value instanceof Map || value instanceof Set) {
    const entries = [...value.entries()]
    const restore = () => {
      if (Object.isFrozen(value)) return
      value.clear()
      for (const [key, inner] of entries) value instanceof Map ? value.set(key, inner) : value.add(inner)
    }
    return { inner: value.values(), restore }
  }
  const before = Array.isArray(value) ? value.slice() : { ...value }
  // `Reflect` does not throw for a frozen object.
  const restore = () => {
    for (const key of Object.keys(value)) if (!Object.hasOwn(before, key)) Reflect.deleteProperty(value, key)
    for (const [key, inner] of Object.entries(before)) Reflect.set(value, key, inner)
    if (Array.isArray(before)) Reflect.set(value, "length", before.length)
  }
  return { inner: Array.isArray(before) ? before : Object.values(before), restore }
}
