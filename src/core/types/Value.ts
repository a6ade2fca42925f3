/**
 * Checks of functions that make no transition: branches, the work for an item, compensations. Every result is a valid value, except an
 * obvious mistake, such as a Promise or a function. Nothing would run such a result, or wait for it.
 *
 * A function with a generic result passes. The compiler compares it with every branch of a check that could still apply to its type. Each
 * check therefore asks for `[Fine<...>] extends [never]`, which is not true for a type that is not known yet.
 */
import type { Exit, Scope, Stream } from "effect"
import type { Rejected } from "../base/Errors.ts"
import type { IsUnchecked, Problem, Unchecked } from "./Problem.ts"
import type { AnyEffect, AnyFunction, Result } from "./Result.ts"

/** Message for a value that nothing runs or waits for, or `never`. An `Exit` is valid, although it is an Effect, too. */
type Mistake<V> =
  IsUnchecked<V> extends true
    ? never
    : V extends PromiseLike<unknown>
      ? V extends AnyEffect
        ? EffectMistake
        : "has a Promise in its result, which nothing waits for: await it earlier, or use Effect.tryPromise"
      : V extends AsyncGenerator<unknown, unknown, never>
        ? "is an async generator: remove 'async' or '*'"
        : V extends AnyFunction
          ? "returns a function, which nothing calls: call it"
          : V extends Exit.Exit<unknown, unknown>
            ? never
            : V extends AnyEffect
              ? EffectMistake
              : V extends Generator<infer Y, unknown, never>
                ? GeneratorMistake<Y>
                : V extends ReadonlyArray<infer Element>
                  ? ArrayMistake<Element>
                  : never

type EffectMistake = "has an Effect in its result, which is never run: use yield* or Effect.flatMap"

/** Message for a generator that is a value. It does not only yield Effects, or it is the result of an Effect. */
type GeneratorMistake<Y> = [Y] extends [AnyEffect]
  ? "has a generator in its result, which is never run: use yield* or Effect.gen"
  : "yields a value that is not an Effect: use yield* with an Effect, and wrap Promises in Effect.tryPromise"

type ArrayMistake<Element> =
  IsUnchecked<Element> extends true
    ? never
    : Element extends Exit.Exit<unknown, unknown>
      ? never
      : Element extends AnyEffect
        ? "returns an array of Effects, which nothing runs: make one Effect of them with Effect.all"
        : Element extends PromiseLike<unknown>
          ? "returns an array of Promises, which nothing waits for: use Promise.all"
          : Element extends AnyFunction
            ? "returns an array of functions, which nothing calls: call them"
            : never

/** `never` if there is a mistake, otherwise another type. */
export type Fine<M> = [M] extends [never] ? "fine" : never

/** `unknown` for a function with a valid result, a message for any other. */
export type CheckedValue<Who extends string, Out> = [Fine<Mistake<Result<Out>["value"]>>] extends [never]
  ? Problem<`${Who} ${Mistake<Result<Out>["value"]>}`>
  : unknown

/** Type of the items of a forEach, or a message if they cannot be read one after another. */
export type CheckedItems<N extends string, Items> = [Fine<ItemsMistake<Items>>] extends [never]
  ? `the items of state '${N}' ${ItemsMistake<Items>}`
  : Items & (Iterable<unknown> | AsyncIterable<unknown> | Stream.Stream<unknown, unknown, unknown>)

/**
 * Type of an item of a forEach, and the errors and services of its source. It is an interface for the same reason as `Result`. An
 * `AsyncIterable` has `Rejected` if that is among the `Declared` failures.
 */
export interface Source<Items, Declared = never> {
  readonly item: IsUnchecked<Items> extends true
    ? Unchecked
    : Items extends Iterable<infer Item> | AsyncIterable<infer Item> | Stream.Stream<infer Item, unknown, unknown>
      ? Item
      : never
  readonly error: IsUnchecked<Items> extends true
    ? never
    : Items extends Stream.Stream<unknown, infer E, unknown>
      ? E
      : Items extends AsyncIterable<unknown>
        ? Extract<Declared, Rejected>
        : never
  readonly services: IsUnchecked<Items> extends true
    ? never
    : Items extends Stream.Stream<unknown, unknown, infer R>
      ? Exclude<R, Scope.Scope>
      : never
}

type ItemsMistake<Items> =
  IsUnchecked<Items> extends true
    ? never
    : Items extends AnyEffect
      ? "are in an Effect: load them in an earlier state, and pass them as payload"
      : Items extends PromiseLike<unknown>
        ? Items extends AsyncIterable<unknown>
          ? never
          : "are in a Promise: load them in an earlier state, and pass them as payload"
        : Items extends string
          ? "are a string: use [...text] if you want its characters"
          : Items extends Generator<AnyEffect, infer Rest, never>
            ? // A generator of items returns nothing.
              [Rest] extends [void]
              ? never
              : "come from a generator that yields Effects: load them in an earlier state, and pass them as payload"
            : never

/**
 * Type of the input of a callee, or a message if nothing waits for the given value. Only a wide type of the input, such as `unknown` or
 * `void`, accepts such a value.
 */
export type CheckedInput<Who extends string, Input, Given> = [Fine<InputMistake<Input, Given>>] extends [never]
  ? Given & Problem<`${Who} ${InputMistake<Input, Given>}`>
  : Input

type InputMistake<Input, Given> = Mistake<IsWide<Input> extends true ? Given : [void] extends [Input] ? Given : never>

type IsWide<T> = [Promise<never>] extends [T] ? true : false

/** Input of a callee as a value. It cannot be a function, because a function computes the input. */
export type InputValue<Input> = IsWide<Input> extends true ? PlainValue : Exclude<Input, AnyFunction>

type PlainValue = string | number | bigint | boolean | symbol | null | undefined | { readonly apply?: never }
