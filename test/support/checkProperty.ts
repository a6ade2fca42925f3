import * as fc from "fast-check"

/** Runs a property like `fc.assert`, but returns its outcome instead of throwing. */
export const checkProperty = async <A>(property: fc.Property<A>, options?: fc.Parameters<A>) => {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<A>>()
  const plugins = [() => ({ onAllRunsComplete: resolve })]
  await fc.assert(property, { ...options, noDefaultPlugins: true, plugins })
  return promise
}
