import { canPushRows, concatRows, firstRows } from "./frozenValues.ts"

/**
 * Arrays that the store's `append` has created and that user code has not seen since. A later `append` can push onto
 * such an array instead of copying it, because nobody can notice.
 */
export const unsharedLists: WeakSet<Array<unknown>> = /* @__PURE__ */ new WeakSet()

/** Maps an unshared list to the array from which its lazy copies will read. `handOut` replaces that array. */
const copySources = /* @__PURE__ */ new WeakMap<Array<unknown>, { items: ReadonlyArray<unknown> }>()

/** Returns a function that gives the items that an unshared list has now. */
export const copyLazily = (list: Array<unknown>): (() => ReadonlyArray<unknown>) => {
  const source = copySources.get(list) ?? { items: list }
  copySources.set(list, source)
  const { length } = list
  return () => source.items.slice(0, length)
}

/** Call this before user code gets a stored list itself, so that `append` stops changing it. */
export const handOut = (value: unknown): unknown => {
  if (!Array.isArray(value) || !unsharedLists.delete(value)) return value
  const source = copySources.get(value)
  // User code may now sort or shorten the list in place, which must not change the lazy copies.
  if (source !== undefined) source.items = value.slice()
  return value
}

/** Adds rows to a list in place. Returns false if the list has to be copied instead. */
export const pushRows = (list: Array<unknown>, rows: ReadonlyArray<unknown>): boolean => {
  if (!unsharedLists.has(list) || !canPushRows(list, rows)) return false
  for (const row of rows) list.push(row)
  return true
}

/** Returns the list with `rows` at its end, which is the same array if nobody can notice. */
export const appendRows = (list: unknown, rows: ReadonlyArray<unknown>): unknown => {
  if (Array.isArray(list) && pushRows(list, rows)) return list
  const next = concatRows(Array.isArray(list) ? list : [], rows)
  unsharedLists.add(next)
  return next
}

class Prefix {
  readonly list: Array<unknown>
  readonly length: number

  constructor(list: Array<unknown>) {
    this.list = list
    this.length = list.length
  }
}

/** Remembers a stored value for `recallValue`. A growing list needs no copy, because its length says what it was. */
export const rememberValue = (value: unknown): unknown =>
  Array.isArray(value) && unsharedLists.has(value) ? new Prefix(value) : value

export const recallValue = (remembered: unknown): unknown =>
  remembered instanceof Prefix ? firstRows(remembered.list, remembered.length) : remembered
