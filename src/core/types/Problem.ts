/**
 * Building blocks for readable compile errors.
 *
 * TypeScript has no custom errors, so we intersect a parameter's type with a check. For a valid argument, the check is
 * `unknown`, which changes nothing. Otherwise it is `Problem<"...">`, which no argument matches.
 *
 * The compiler would print such an intersection once as a whole, and again for the member that failed. So `CheckedArgument` and
 * its variants replace a failing intersection with the bare message:
 *
 *     Argument of type '"Check"' is not assignable to parameter of type '"'Lost' cannot be reached from the start"'.
 */
import type { IsUnion } from "type-fest"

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
 * gets the type `any`. The user then sees only the error about the key.
 *
 * Pass the valid keys as `Known`. Otherwise, in generic code, valid callbacks would get `any` too.
 */
export type Misnamed<Known extends PropertyKey = never> = {
  readonly [K in Known | AnyKey]?: string extends K ? UncheckedHandler : K extends Known ? unknown : UncheckedHandler
}

type UncheckedHandler = ((context: Unchecked) => unknown) | object | undefined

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

/**
 * `Argument & Check`, or only the message if the check fails. Use it if `Argument` is a type parameter, or contains no
 * callback.
 */
export type CheckedArgument<Argument, Check> = [Passes<Check>] extends [never]
  ? OnceResolved<Check, HasBlanks<MessageOf<Check>> extends true ? Argument & Check : MessageOf<Check>>
  : Argument & Check

/**
 * Like `CheckedArgument`, for a function or object type that gives callbacks or literals their types. That type must stay
 * outside any condition. Otherwise the compiler would fill in its type parameters early, and infer other types.
 *
 * Don't use it for a bare type parameter, which would no longer be inferred as a union.
 */
export type CheckedShape<Argument, Check> =
  | (Argument & ([Passes<Check>] extends [never] ? never : Check))
  // Several messages stay inside `Problem`, because the compiler would print this type's name in place of their union.
  | ([Passes<Check>] extends [never]
      ? OnceResolved<Check, true extends IsUnion<MessageOf<Check>> ? Check : MessageOf<Check>>
      : never)

/** Like `CheckedArgument`, for an object with one check for each property. The error points at the faulty property. */
export type CheckedEach<Argument, Checks> = [AllPass<Argument, Checks>] extends [never]
  ? OnceResolved<Argument, { readonly [K in keyof Checks]: CheckedArgument<unknown, Checks[K]> }>
  : Argument & Checks

// The types above ask whether this is `never`, because the compiler then assumes that an unresolved check in generic
// code takes the second branch. See also `Fine`.
type Passes<Check> = [unknown] extends [Check] ? true : [Check] extends [Problem<unknown>] ? never : true

// Until the compiler has inferred the argument, it uses a constraint whose properties are optional. That must pass,
// because the callbacks get their parameter types from it.
type AllPass<Argument, Checks> = [{}] extends [Argument] ? true : [Argument] extends [Checks] ? true : never

// If an argument is of the wrong kind altogether, nothing is inferred, and the names in a message are just `string`.
// The expected type is then more helpful than the message.
type HasBlanks<Message> = [Message] extends [string] ? ({} extends Record<Message, 1> ? true : false) : false

type MessageOf<Check> = Check extends Problem<infer Message> ? Message : never

/**
 * `Then`, but the compiler assumes `never` while `T` depends on a type parameter, because it ignores a branch that is
 * `any`. So a message does not affect inference, and a generic function can use its parameter as if it had no check.
 */
export type OnceResolved<T, Then> = {
  readonly [resolved: number]: Then
  readonly unresolved: never
}[[T] extends [unknown] ? Unchecked : "unresolved"]
