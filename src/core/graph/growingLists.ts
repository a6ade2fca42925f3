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
