/** Watches the calls of a user's function, without changing how the engine treats that function or its results. */
import { type EffectGenerator, isEffect, isGenerator } from "../core/engine/handlerResult.ts"
import { isPromise } from "../core/engine/userCode/PromiseAwaiter.ts"
import { originalFunctions } from "../core/engine/userCode/sourceAnalysis.ts"
import type { AnyEffect } from "../core/graph/HandlerSpec.ts"
import type { AnyFunction } from "../core/types/Result.ts"
import { onceFunctions } from "../durable/worker/once/recoverAfterCrash.ts"

interface CallWatcher {
  /** Wraps the Effect that the function returns, or each Effect that it yields. */
  readonly wrapEffect: (effect: AnyEffect) => AnyEffect
  readonly onPromise: (promise: Promise<unknown>) => void
  readonly onThrow?: (error: unknown) => void
}

/** Calls `watch` at the start of each call. Unlike a wrapper, the Proxy still looks like an async or generator function. */
export const intercept = (original: AnyFunction, watch: () => CallWatcher): AnyFunction => {
  const proxy = new Proxy(original, {
    apply: (target, self, args) => {
      const watcher = watch()
      try {
        return watchResult(Reflect.apply(target, self, args), watcher)
      } catch (error) {
        watcher.onThrow?.(error)
        throw error
      }
    }
  })
  originalFunctions.set(proxy, original)
  if (onceFunctions.has(original)) onceFunctions.add(proxy)
  return proxy
}

const watchResult = (result: unknown, watcher: CallWatcher): unknown => {
  if (isEffect(result)) return watcher.wrapEffect(result)
  if (isGenerator(result)) return watchGenerator(result, watcher)
  if (!isPromise(result)) return result
  // Convert a thenable only once, because a query builder runs its query on every call of `then`.
  const promise = Promise.resolve(result)
  watcher.onPromise(promise)
  return promise
}

function* watchGenerator(generator: EffectGenerator, { onThrow, wrapEffect }: CallWatcher): EffectGenerator {
  try {
    let next = generator.next()
    // Untyped code can yield anything, which the engine reports.
    while (!next.done) next = generator.next(yield isEffect(next.value) ? wrapEffect(next.value) : next.value)
    return next.value
  } catch (error) {
    onThrow?.(error)
    throw error
  }
}
