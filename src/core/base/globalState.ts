/** State that all copies of this package in a process share. Bundlers and development servers load it more than once. */

/** Returns the value with a name, and makes it at the first call. Other releases use it, too: a value of another form needs another name. */
export const processWide = <A>(name: string, make: () => A): A => {
  // Only this function writes these properties, and each name has one type.
  const values = globalThis as Record<symbol, A | undefined>
  const key = Symbol.for(`sluice/${name}`)
  values[key] ??= make()
  return values[key]
}
