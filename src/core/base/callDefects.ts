/**
 * The errors that `store` and `emit` throw for a value that cannot be stored. We track them so that they stay defects,
 * rather than become ordinary failures, when an async function rejects with one.
 */
const callDefects = /* @__PURE__ */ new WeakSet<object>()

export const asCallDefect = (error: Error): Error => {
  callDefects.add(error)
  return error
}

export const isCallDefect = (error: unknown): boolean => callDefects.has(Object(error))
