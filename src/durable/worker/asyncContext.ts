/** Keeps the `AsyncLocalStorage` of a request out of durable runs. A run would have its tenant or transaction, but only until a restart. */

/** Calls a function within an async context. */
type InContext = <A>(f: () => A) => A

interface AsyncHooks {
  readonly AsyncResource: new (type: string) => { readonly runInAsyncScope: InContext }
}

/** Captures the present async context. A runtime without `node:async_hooks` has none. */
export const presentContext = (): InContext => {
  // The types of the library know no runtime, and each property is checked.
  const { process } = globalThis as { readonly process?: { readonly getBuiltinModule?: (id: string) => unknown } }
  const { AsyncResource } = (process?.getBuiltinModule?.("node:async_hooks") ?? {}) as Partial<AsyncHooks>
  if (AsyncResource === undefined) return (f) => f()
  const present = new AsyncResource("sluice/Worker")
  // Before Node 24, `enterWith` changes the resource. With one for each call, a run cannot change the context of later runs.
  return (f) => present.runInAsyncScope(() => new AsyncResource("sluice/Run").runInAsyncScope(f))
}
