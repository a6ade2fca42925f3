/** Results of a user's function: a value, an Effect or a Promise of one, or a generator that returns one. */

import { Effect, Exit, Predicate } from "effect"
import { InvalidResult, InvalidYield } from "../base/Errors.ts"
import type { AnyEffect, PerRun } from "../graph/HandlerSpec.ts"
import { isExit } from "./effectInternals.ts"
import type { Transition, Visit } from "./model.ts"
import { Awaiting, isPromise } from "./userCode/PromiseAwaiter.ts"

/** Continues with the value of a function's result. */
export type Continue = (value: unknown) => AnyEffect

/** Value for a run: the same for every run, or the result of a function of the context. */
export const valueFor = <A>(visit: Visit, given: PerRun<A>): A =>
  // No value of this kind is itself a function.
  typeof given === "function" ? (given as (context: object) => A)(visit.context) : (given as A)

/** Returns the tag of a transition. For any other value, the result is not the name of a state or exit. */
export const tagOf = (result: unknown): string => (result as Transition | undefined | null)?._tag as string

/** Same as `Effect.isEffect`, but several times faster. The shared predicate has seen objects of every shape, and this `in` has not. */
export const isEffect = (value: unknown): value is AnyEffect =>
  ((typeof value === "object" && value !== null) || typeof value === "function") && Effect.TypeId in value

/** Converts any of the four forms to an Effect. */
export const toEffect = (result: unknown): AnyEffect => {
  if (isEffect(result)) return result
  if (isGenerator(result)) return drive(result, undefined, Effect.succeed)
  return isPromise(result) ? new Awaiting(result) : Effect.succeed(result)
}

/**
 * Same as `toEffect`, but continues with the value if the result has to be awaited. A finished result is returned as it is, so that the
 * caller can process such results in a loop.
 */
export const toEffectThen = (result: unknown, then: Continue): AnyEffect => {
  if (result instanceof Promise) return Effect.flatMap(new Awaiting(result).asEffect(), then)
  if (isGenerator(result)) return drive(result, undefined, then)
  const effect = toEffect(result)
  return isExit(effect) ? effect : Effect.flatMap(effect, then)
}

/** Same as `toEffect`, but calls `receive` with the value as soon as it is available. */
export const tapEffect = (result: unknown, receive: (value: unknown) => void): AnyEffect => {
  const effect = toEffectThen(result, (value) => {
    receive(value)
    return Effect.succeed(value)
  })
  if (isExit(effect) && Exit.isSuccess(effect)) receive(effect.value)
  return effect
}

export type EffectGenerator = Generator<AnyEffect, unknown, unknown>

/**
 * Whether a value was made by a generator function. An object that only looks like a generator, such as the iterator of a Map, is a value.
 * An async generator is neither a generator here nor a value.
 */
export const isGenerator = (value: unknown): value is EffectGenerator =>
  typeof value === "object" && value !== null && (value as Tagged)[Symbol.toStringTag] === "Generator"

interface Tagged {
  readonly [Symbol.toStringTag]?: unknown
}

/**
 * Runs a generator like `Effect.gen`, but at once, until it has to wait. If it yields only finished Effects, the result is finished as
 * well.
 */
const drive = (generator: EffectGenerator, value: unknown, then: Continue): AnyEffect => {
  let state = generator.next(value)
  while (!state.done) {
    // A generator in untyped code may yield anything, not only Effects.
    const effect: unknown = state.value
    if (!isEffect(effect)) return Exit.die(new InvalidYield({ received: effect }))
    if (!isExit(effect)) {
      return Effect.flatMap(effect, (value) => {
        const rest = drive(generator, value, then)
        return isExit(rest) && Exit.isSuccess(rest) ? then(rest.value) : rest
      })
    }
    if (Exit.isFailure(effect)) return effect
    state = generator.next(effect.value)
  }
  return Effect.succeed(state.value)
}

/** Whether a value can be used as it is. This excludes values that must still be called, run or awaited, and lists of such values. */
export const isUsable = (value: unknown): boolean =>
  isSettled(value) && (!Array.isArray(value) || value.every(isSettled))

/** Whether a value is neither a function, nor a Promise, an async generator, or an Effect within an Effect. An `Exit` is a value. */
const isSettled = (value: unknown): boolean => {
  if (typeof value === "function") return false
  if (typeof value !== "object" || value === null) return true
  if (Effect.isEffect(value)) return isExit(value)
  return !Predicate.isPromiseLike(value) && (value as Tagged)[Symbol.toStringTag] !== "AsyncGenerator"
}

/** Error for a function of a state, named by `giver`, that returned something unusable. */
export const invalidResult = (workflow: string, state: string, giver: string, received: unknown): InvalidResult => {
  ignoreRejection(received)
  return new InvalidResult({ workflow, state, giver, received })
}

/** Handles the rejection of a Promise that was refused as a result, also in a list. Otherwise, the rejection would end the process. */
export const ignoreRejection = (received: unknown): void => {
  for (const one of Array.isArray(received) ? received : [received]) if (Predicate.isPromise(one)) one.catch(() => {})
}
