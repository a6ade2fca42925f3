/**
 * Unique keys for objects that a program makes while it runs. Names are for people, and two objects may have the same name. A count in the
 * key distinguishes them.
 */

const made: unique symbol = Symbol.for("sluice/made")

/** Returns a key that begins with a label. The key is unique in this process, even if it contains several copies of this package. */
export const uniqueKey = (label: string): string => {
  // All copies of this package share this counter.
  const counter = globalThis as { [made]?: number }
  counter[made] = (counter[made] ?? 0) + 1
  return `${label}#${counter[made]}`
}
