/**
 * The async context of durable runs. It has nothing of a request: a run would have its tenant or transaction, but only until a restart. It
 * marks the async functions of a run, which have no fiber that could.
 */
import type { Fiber } from "effect"

/** Forks a fiber within an async context. */
type InContext = <F extends Fiber.Fiber<unknown, unknown>>(fork: () => F) => F

/** `workflow` is absent once the fiber has ended. A timer that it has set keeps the context, but is no part of a run then. */
interface Mark {
  workflow: string | undefined
}

interface Marks {
  run<A>(mark: Mark, f: () => A): A
  getStore(): Mark | undefined
}

interface AsyncHooks {
  readonly AsyncResource: new (type: string) => { runInAsyncScope<A>(f: () => A): A }
  readonly AsyncLocalStorage: new () => Marks
}

interface Process {
  readonly getBuiltinModule?: (id: string) => unknown
  readonly versions?: { readonly node?: string }
}

let marks: Marks | undefined

/** Captures the present async context, for the runs of a workflow. A runtime without `node:async_hooks` has none. */
export const presentContext = (workflow: string): InContext => {
  // The types of the library know no runtime, and each property is checked.
  const { process } = globalThis as { readonly process?: Process }
  const hooks = process?.getBuiltinModule?.("node:async_hooks") as AsyncHooks | undefined
  if (hooks?.AsyncResource === undefined) return (fork) => fork()
  const { AsyncLocalStorage, AsyncResource } = hooks
  const present = new AsyncResource("sluice/Worker")
  // Before Node 24, `enterWith` changes the resource. With one for each call, a run cannot change the context of later runs.
  const inContext: InContext = (fork) =>
    present.runInAsyncScope(() => new AsyncResource("sluice/Run").runInAsyncScope(fork))
  // Before Node 24, an `AsyncLocalStorage` makes each `await` of the process three times as slow.
  if (Number.parseInt(process?.versions?.node ?? "0", 10) < 24) return inContext
  marks ??= new AsyncLocalStorage()
  const storage = marks
  return (fork) => {
    const mark: Mark = { workflow }
    const fiber = inContext(() => storage.run(mark, fork))
    fiber.addObserver(() => {
      mark.workflow = undefined
    })
    return fiber
  }
}

/** Returns the workflow of the executing run from which the present code descends, also across an `await`. */
export const presentWorkflow = (): string | undefined => marks?.getStore()?.workflow
