/** Removes repeated strings. Effect's `Array.dedupe` would add its hash buckets to every bundle. */
export const distinct = (strings: Iterable<string>): Array<string> => [...new Set(strings)]
