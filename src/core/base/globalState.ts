/**
 * State shared by all copies of this package in a process, because bundlers and development servers may load it more
 * than once.
 */

/**
 * Returns the global value called `name`, and creates it on first use. Other versions of Sluice share the value, so use
 * a new name if you change its shape.
 */
export const getGlobalState = <A>(name: string, make: () => A): A => {
  // The cast is safe because only this function writes these symbols, and each name always has the same type.
  const values = globalThis as Record<symbol, A | undefined>
  const key = Symbol.for(`sluice/${name}`)
  values[key] ??= make()
  return values[key]
}
