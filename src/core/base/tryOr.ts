/** Returns the result of a function, or `fallback` if the function throws. */
export const tryOr = <A, B>(f: () => A, fallback: B): A | B => {
  try {
    return f()
  } catch {
    return fallback
  }
}
