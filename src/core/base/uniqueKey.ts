/** Generates unique keys for objects created at run time, because their names may not be unique. */

const counterKey: unique symbol = Symbol.for("sluice/made")

/** Returns `label#n`. The key is unique within the process, even if several copies of this package are loaded. */
export const uniqueKey = (label: string): string => {
  // All copies of this package share the counter on `globalThis`. The cast is safe because only this function sets it.
  const counter = globalThis as { [counterKey]?: number }
  counter[counterKey] = (counter[counterKey] ?? 0) + 1
  return `${label}#${counter[counterKey]}`
}
