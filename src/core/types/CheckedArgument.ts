/**
 * Makes the compiler print the message of a failing check only once.
 *
 * The compiler prints `Argument & Problem<"...">` as a whole, and again for the member that failed. So these types
 * replace a failing intersection with the bare message:
 *
 *     Argument of type '"Check"' is not assignable to parameter of type '"'Lost' cannot be reached from the start"'.
 */
import type { IsUnion } from "type-fest"
import type { Problem, Unchecked } from "./Problem.ts"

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

/**
 * Like `CheckedArgument`, for a type parameter whose `Constraint` gives a callback its context. The compiler types a call
 * such as `Effect.fn(...)` while `Argument` is still `never`, so that callback's context would otherwise be `any`.
 */
export type CheckedCallback<Argument, Constraint, Check> = [Argument] extends [never]
  ? NoInfer<Constraint>
  : CheckedArgument<Argument, Check>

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

/**
 * The same union of messages, without a name. The compiler prints a union by the name of the alias that produced it, so
 * two mistakes would show only something like `StorageProblem<Definition<...>>`.
 */
export type Unnamed<Messages> = (Messages extends unknown ? [Messages] : never)[0]
