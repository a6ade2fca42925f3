/** Joins two lists. Each of them may be missing, and most are. */
export const joined = <A>(
  one: ReadonlyArray<A> | undefined,
  other: ReadonlyArray<A> | undefined
): ReadonlyArray<A> | undefined => {
  if (other === undefined || other.length === 0) return one
  return one === undefined ? other : [...one, ...other]
}
