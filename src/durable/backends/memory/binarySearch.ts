/**
 * Returns the index of the first item that satisfies `predicate`, or the array's length if none does. Once the
 * predicate is true for an item, it must be true for all later items.
 */
export const binarySearch = <A>(items: ReadonlyArray<A>, predicate: (item: A) => boolean): number => {
  let [low, high] = [0, items.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (predicate(items[middle]!)) high = middle
    else low = middle + 1
  }
  return low
}
