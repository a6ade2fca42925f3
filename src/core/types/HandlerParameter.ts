/**
 * Checks the parameter of a function that is passed to `implement` or `handlers`.
 *
 * `Handlers` accepts any object, and every function is one. So without this check, a function that expects
 * `payload.euros` could handle a state whose payload has only `cents`.
 */
import type { OmitIndexSignature, Primitive, RequiredKeysOf, Simplify } from "type-fest"
import type { Context } from "./Context.ts"
import type { AnyFunction, Result } from "./Result.ts"
import type { AnyDefinition, DefinitionTypes, StateName } from "./Table.ts"
import type { Targets } from "./Transition.ts"

/** An error message if the function `F` expects something that the context of state `N` lacks, otherwise `never`. */
export type ParameterProblem<D extends AnyDefinition, N extends StateName<D>, F> = F extends (
  context: Context<D, N>
) => unknown
  ? never
  : F extends (context: infer Wanted) => infer Out
    ? void extends Wanted
      ? never
      : UnlessOneFits<Misfits<D, N, Context<D, N>, Exclude<Wanted, undefined>, Result<Out>["taken"]>>
    : never

// A parameter may be a union, so each member's messages are kept apart in a tuple.
type UnlessOneFits<Each extends [unknown]> = [Extract<Each, [never]>] extends [never] ? Each[0] : never

type Misfits<D extends AnyDefinition, N extends string, Given, Wanted, Taken> = Wanted extends object
  ? IsOtherContext<D, N, Given, Wanted> extends true
    ? [never]
    : [
        | MissingProperty<N, Given, Wanted>
        | WrongProperty<N, Given, Wanted, Exclude<keyof OmitIndexSignature<Wanted>, Uncompared>>
        | WrongTarget<N, Given, Wanted, Taken>
      ]
  : [`the function for state '${N}' must take a context: write ({ payload, to }) => ...`]

// The whole context of another state or version passes, because it names a payload that the function may never read.
type IsOtherContext<D extends AnyDefinition, N, Given, Wanted> = keyof Given extends keyof Wanted
  ? Wanted extends { readonly state: infer State; readonly to: infer To }
    ? [State] extends [N]
      ? To extends Targets<infer Other, infer _Names>
        ? [Other[typeof DefinitionTypes], D[typeof DefinitionTypes]] extends [
            D[typeof DefinitionTypes],
            Other[typeof DefinitionTypes]
          ]
          ? false
          : AnyDefinition extends Other
            ? false
            : true
        : false
      : true
    : false
  : false

// For the same reason, the whole context of a catch, poll, call, join or timer passes.
type MissingProperty<N extends string, Given, Wanted> = `the function for state '${N}' expects '${Exclude<
  RequiredKeysOf<OmitIndexSignature<Wanted>> & keyof Wanted,
  keyof Given | (keyof Given extends keyof Wanted ? "error" | "pending" | "result" | "results" | "stay" : never)
> &
  string}', which its context does not have`

// A function may name just a part of the store or the events, in ways that are not assignable. It may also borrow another
// state's `state` together with its `to`.
type Uncompared = "emit" | "state" | "store" | "to"

// Without `Simplify`, an interface would not fit a dictionary.
type WrongProperty<N extends string, Given, Wanted, Key> = Key extends keyof Given & keyof Wanted & string
  ? Given[Key] extends Wanted[Key] | Lenient<Wanted[Key]>
    ? never
    : Simplify<Given[Key]> extends Lenient<Wanted[Key]>
      ? never
      : `the function for state '${N}' expects another ${Key}: correct the type of its parameter`
  : never

// A function may name more targets than its state has, so only those that it goes to are compared.
type WrongTarget<N extends string, Given, Wanted, Taken> = Wanted extends { readonly to: infer To }
  ? {
      [Target in keyof To & string]: string extends Target
        ? never
        : Given extends ContextForTarget<Target, To[Target], Taken>
          ? never
          : `the function for state '${N}' expects another to.${Target}: correct the type of its parameter`
    }[keyof To & string]
  : never

// The context that a function needs if it types `to[Target]` as `Make`. Any context will do if it never goes there.
type ContextForTarget<Target extends string, Make, Taken> = [Make] extends [
  (...args: infer Args) => { readonly _tag: Taken }
]
  ? { readonly to: Record<Target, (payload: Args[0]) => unknown> }
  : [Make] extends [{ readonly after: (...args: infer Args) => { readonly _tag: Taken } }]
    ? { readonly to: Record<Target, (payload: Args[1]) => unknown> }
    : unknown

// A hand-written type often omits the `readonly` of a collection, and the `undefined` of an optional field.
type Lenient<T> = T extends Primitive | AnyFunction
  ? T
  : T extends ReadonlyMap<infer Key, infer Value>
    ? ReadonlyMap<Key, Lenient<Value>>
    : T extends ReadonlySet<infer Value>
      ? ReadonlySet<Lenient<Value>>
      : [string, unknown] extends [keyof T, T[keyof T]]
        ? OmitIndexSignature<T> & object
        : { readonly [K in keyof T]: T[K] | Lenient<T[K]> | (undefined extends T[K] ? undefined : never) }
