/**
 * Generates unique keys for objects created at run time. A name is not enough, because two objects may have the same
 * one.
 */

const counterKey: unique symbol = Symbol.for("sluice/made")

/** Returns `label#n`. The key is unique within the process, even if several copies of this package are loaded. */
export const uniqueKey = (label: string): string => {
  // The counter is on `globalThis` so that all copies share it. Only this function writes it, so it is a number.
  const counter = globalThis as { [counterKey]?: number }
  counter[counterKey] = (counter[counterKey] ?? 0) + 1
  return `${label}#${counter[counterKey]}`
}
