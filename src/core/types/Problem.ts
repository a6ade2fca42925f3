/** Type of an error message. No value can be assigned to it, and the compiler prints the message with the type. */
export interface Problem<out Message> {
  readonly problem: Message
}

/**
 * Type of a value that already has a type error. It causes no further errors, so that one mistake is one error. The compiler continues with
 * `any` after its own errors, too.
 */
// biome-ignore lint/suspicious/noExplicitAny: it is refused nowhere, which no other type is.
export type Unchecked = any

/**
 * Type of the values under all keys except those in `Known`. The error of such a key names the key. This type prevents further errors about
 * the parameters of a function there, which have no type.
 *
 * The type excludes `Known`, because the compiler also applies an index signature to generic keys. Otherwise, a function within a generic
 * helper would have a context of `any`.
 */
export type Misnamed<Known extends PropertyKey = never> = {
  readonly [K in Known | AnyKey]?: string extends K ? AnyHandled : K extends Known ? unknown : AnyHandled
}

type AnyHandled = ((context: Unchecked) => unknown) | object | undefined

/** Any string. A union of this type with literal names keeps the names. */
export type AnyKey = string & {}

/** A problem for each option of `O` that is not in `Options`. The compiler does not report excess properties of an inferred type. */
export type CheckedOptions<O, Options> = {
  readonly [K in Exclude<keyof O, keyof Options>]: Problem<`'${K & string}' is not an option`>
}

/** Problem of a key that a record must not have. The index signature of `Misnamed`, which is any key, has none. */
export type MisnamedProblem<Key, Message> = string extends Key ? unknown : Problem<Message>

/**
 * Whether a type is `any`. The tuple also detects an `any` that comes from an error of the compiler. For that, `IsAny` of type-fest is
 * neither `true` nor `false`, but `any` itself.
 */
export type IsUnchecked<T> = [0] extends [1 & T] ? true : false

/**
 * `unknown` if there is no message, otherwise the problem. `unknown` does not change a parameter in an intersection. A message of type
 * `any` comes from another error, which is enough.
 */
export type NoProblem<Message> =
  IsUnchecked<Message> extends true ? unknown : [Message] extends [never] ? unknown : Problem<Message>
