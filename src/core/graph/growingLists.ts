/**
 * Arrays that the store's `append` has created and that user code has not seen since. A later `append` can push onto
 * such an array instead of copying it, because nobody can notice.
 */
export const unsharedLists: WeakSet<Array<unknown>> = /* @__PURE__ */ new WeakSet()

/** Call this before user code gets a stored value, so that `append` stops changing it. */
export const handOut = (value: unknown): unknown => {
  if (Array.isArray(value)) unsharedLists.delete(value)
  return value
}
