/**
 * Building blocks for readable compile errors.
 *
 * TypeScript has no custom errors, so we intersect a parameter's type with a check. For a valid argument, the check is
 * `unknown`, which changes nothing. Otherwise it is `Problem<"...">`, which no argument matches. See also
 * `CheckedArgument.ts`.
 */

/** A custom compile error. No argument matches this type, so the compiler rejects it and prints `Message`. */
export interface Problem<out Message> {
  readonly problem: Message
}

/**
 * The type of a value that already has a type error. Using `any` prevents follow-up errors, so that each mistake is
 * reported once.
 */
// biome-ignore lint/suspicious/noExplicitAny: only `any` is accepted everywhere.
export type Unchecked = any

/**
 * Prevents follow-up errors in an object of callbacks. If a key is misspelt (not in `Known`), its callback's parameter
 * gets the type `Context`. The user then sees only the error about the key.
 *
 * A computed key gets that type too, without any error. So pass what the contexts of all keys have in common, above all
 * `to`. Pass the valid keys as `Known`, because otherwise valid callbacks would get `Context` in generic code. If
 * every string is valid, pass the valid callbacks' own context, or leave this type out, because a callback with two
 * different candidates gets no context at all.
 */
export type Misnamed<Known extends PropertyKey = never, Context = Unchecked> = {
  readonly [K in Known | AnyKey]?: string extends K
    ? MisnamedCallback<Context>
    : K extends Known
      ? unknown
      : MisnamedCallback<Context>
}

type MisnamedCallback<Context> = ((context: Context) => unknown) | object | undefined

/** Any string. Unlike `string`, it does not absorb the literals in a union, so editors still suggest them. */
export type AnyKey = string & {}

/**
 * Rejects each key of `O` that is not in `Options`, because the compiler skips its excess property check for inferred
 * types.
 */
export type CheckedOptions<O, Options> = {
  readonly [K in Exclude<keyof O, keyof Options>]: Problem<`'${K & string}' is not an option`>
}

/**
 * The compile error for a misspelt key, such as an unknown state name. `Key` can also be plain `string`, because
 * `Misnamed` adds an index signature. The user did not write that key, so we report no error for it.
 */
export type MisnamedProblem<Key, Message> = string extends Key ? unknown : Problem<Message>

/**
 * Whether `T` is `any`. Thanks to the tuple brackets, this also detects the special `any` that results from a compile
 * error, for which type-fest's `IsAny` does not return a boolean.
 */
export type IsUnchecked<T> = [0] extends [1 & T] ? true : false

/**
 * Intersect this with a parameter's type to reject the argument with `Message`. It has no effect if `Message` is
 * `never` (no error) or `any` (an error was already reported).
 */
export type NoProblem<Message> =
  IsUnchecked<Message> extends true ? unknown : [Message] extends [never] ? unknown : Problem<Message>
