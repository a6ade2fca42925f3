/** Immutable lists that usually have no item or one. They are much cheaper than Sets, and safe to change during a loop. */

export const none: ReadonlyArray<never> = []

/** Use this instead of `[item]` for a list that a waiting state holds. See "What a waiting run holds" in architecture.md. */
export const listOf = <A>(...items: ReadonlyArray<A>): ReadonlyArray<A> => items

export const withItem = <A>(list: ReadonlyArray<A>, item: A): ReadonlyArray<A> =>
  list.length === 0 ? listOf(item) : list.toSpliced(list.length, 0, item)

export const withoutItem = <A>(list: ReadonlyArray<A>, item: A): ReadonlyArray<A> => {
  const index = list.indexOf(item)
  if (index < 0) return list
  return list.length === 1 ? none : list.toSpliced(index, 1)
}
