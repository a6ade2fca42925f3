/**
 * The record of handlers that `implement` and `layer` take: one for every state, checked one by one.
 */
import type { UnionToIntersection } from "type-fest"
import type { CompensationFailed } from "../base/Errors.ts"
import type { Handler } from "./AnyHandler.ts"
import type { Context } from "./Context.ts"
import type { NameOf } from "./Name.ts"
import type { IsUnchecked, Misnamed, MisnamedProblem, NoProblem, Problem, Unchecked } from "./Problem.ts"
import type { NeverTaken, RefusedError, Result, ResultProblem, TagOf } from "./Result.ts"
import type { AnyDefinition, DefinitionTypes, ExitName, Failure, FallbackName, StateName } from "./Table.ts"

/** A handler for every state: a function, a generator, or a value made by the definition. `CheckedHandlers` checks such values. */
export type Handlers<D extends AnyDefinition> = {
  readonly [N in StateName<D>]: ((context: HandlerContext<D, N>) => unknown) | object
}

/** As `Handlers`, for some of the states. */
export type SomeHandlers<D extends AnyDefinition> = {
  readonly [N in StateName<D>]?: ((context: HandlerContext<D, N>) => unknown) | object
}

// Within a generic helper, the compiler asks for the context of any key. A key that is not a state has an error of its own.
type HandlerContext<D extends AnyDefinition, N extends string> = N extends StateName<D> ? Context<D, N> : Unchecked

/**
 * Type of the values under keys that are not states.
 *
 * It is a conditional type, which the compiler ignores while it infers `D`. Otherwise, a function within a generic helper would have a
 * context of `any`. A state whose name every object has, such as `valueOf`, would have the same problem. For a definition with such a
 * state, this type is `unknown`.
 */
export type MisnamedHandlers<D extends AnyDefinition> = [StateName<D> & keyof Object] extends [never]
  ? Misnamed
  : unknown

/** Branches of a split, or items of a forEach, without their join. */
interface Unjoined {
  readonly join: (strategy: never, then: never) => unknown
}

/** `unknown` for each valid handler, a message for any other. */
export type CheckedHandlers<D extends AnyDefinition, H> = {
  readonly [K in keyof H]: K extends StateName<D> ? CheckedHandler<D, K, H[K]> : UnknownKey<D, K>
}

/**
 * As `CheckedHandlers`, but evaluated only after the compiler has inferred the handlers. The condition saves a fifth of the compiler's
 * work.
 */
export type CheckedRecord<D extends AnyDefinition, H> =
  H extends ReadonlyArray<unknown> ? unknown : CheckedHandlers<D, H>

/** Intersection of records of handlers. */
export type Merged<Records extends ReadonlyArray<object>> = UnionToIntersection<Records[number]>

/** `unknown` for each record, or a message if an earlier record handles one of its states, too. */
export type CheckedRecords<Records, Known = never> = Records extends readonly [infer First, ...infer Rest]
  ? readonly [NoProblem<HandledTwice<keyof First & Known>>, ...CheckedRecords<Rest, Known | keyof First>]
  : Records

type HandledTwice<K> = K extends string | number ? `state '${K}' has a handler in another record, too` : never

type UnknownKey<D extends AnyDefinition, K> = K extends number
  ? unknown
  : K extends ExitName<D>
    ? Problem<`'${K & string}' is an exit and takes no handler`>
    : MisnamedProblem<K, `'${K & string}' is not a state`>

/**
 * As `CheckedHandlers`, for keys that are numbers: the key `1` belongs to the state `"1"`. Hardly any record has such keys. For all others,
 * the type is `unknown`.
 */
export type NumberedHandlers<D extends AnyDefinition, H, Keys extends keyof H = keyof H & number> = [Keys] extends [
  never
]
  ? unknown
  : {
      readonly [K in Keys]: NameOf<K> extends StateName<D>
        ? CheckedHandler<D, NameOf<K>, H[K]>
        : UnknownKey<D, NameOf<K>>
    }

// The compiler first tries a call with the constraint of `H`. Each handler is an `object` then, which has to pass. The check comes first,
// because it applies to every state. Functions come next, because most handlers are functions. A handler with any string as its target
// already has an error where it was made.
type CheckedHandler<D extends AnyDefinition, N extends StateName<D>, H> = [object] extends [H]
  ? unknown
  : H extends (context: never) => infer Out
    ? CheckedFunction<D, N, Out>
    : H extends Handler<infer Of, infer State, infer Taken, unknown, unknown>
      ? string extends Taken
        ? unknown
        : [Of[typeof DefinitionTypes]] extends [D[typeof DefinitionTypes]]
          ? State extends N
            ? NoProblem<NeverTaken<D, N, Taken>>
            : Problem<`this handler is for state '${State}', not for '${N}'`>
          : Problem<`this handler of state '${N}' belongs to another definition`>
      : NoHandler<N, H>

type NoHandler<N extends string, H> = H extends Unjoined
  ? Problem<`state '${N}' has no join: add .join(Join.all, ({ results, to }) => ...), or another join rule`>
  : Problem<`the value for state '${N}' is not a handler: use a function, or a method of the definition such as .task`>

type CheckedFunction<D extends AnyDefinition, N extends StateName<D>, Out> =
  IsUnchecked<Out> extends true
    ? unknown
    : [ResultProblem<D, N, Result<Out>["value"]>] extends [never]
      ? NoProblem<NeverTaken<D, N, Result<Out>["taken"]>>
      : NoProblem<ResultProblem<D, N, Result<Out>["value"]>>

/**
 * `unknown` for each handler that fails only with declared errors, a message for any other. If the definition has a fallback, the shared
 * policy handles the failures of most handlers. `PolicyErrors` checks the failures that the policy leaves.
 */
export type CheckedFailures<D extends AnyDefinition, H, Except> = {
  readonly [K in keyof H]: CheckedFailure<D, K, UnsharedErrors<D, K, HandlerParts<H[K]>["error"], Except>>
}

type UnsharedErrors<D extends AnyDefinition, K, E, Except> = [FallbackName<D>] extends [never]
  ? E
  : K extends FallbackName<D> | Except
    ? E
    : Extract<E, CompensationFailed>

// As above, the errors are unknown while `H` is its constraint: `unknown` has to pass.
type CheckedFailure<D extends AnyDefinition, K, E> = unknown extends E
  ? unknown
  : [Exclude<E, Failure<D> | RefusedError>] extends [never]
    ? unknown
    : UndeclaredFailure<K, Exclude<E, Failure<D> | RefusedError>>

type UndeclaredFailure<K, E> = [TagOf<E>] extends [never]
  ? Problem<readonly [`state '${NameOf<K> & string}' can fail with an undeclared error: add it to .failure`, E]>
  : Problem<`state '${NameOf<K> & string}' can fail with '${TagOf<E>}', which is not declared: add it to .failure`>

/**
 * Errors that the shared policy of a workflow can receive. Fallback states and excepted states do not have this policy. `any` after an
 * earlier type error in the record.
 */
export type SharedErrors<D extends AnyDefinition, H, Except> = object extends H[keyof H]
  ? Unchecked
  : Exclude<HandlerParts<H[Exclude<keyof H, FallbackName<D> | Except>]>["error"], CompensationFailed | RefusedError>

/** Errors that the shared policy of a workflow does not receive. */
export type OtherErrors<D extends AnyDefinition, H, Except> =
  | Exclude<HandlerParts<H[keyof H & (FallbackName<D> | Except)]>["error"], RefusedError>
  | Extract<HandlerParts<H[keyof H]>["error"], CompensationFailed>

/** Message for a shared policy that leaves or adds undeclared failures, or `never`. */
export type PolicyErrors<D extends AnyDefinition, H, E, Except> = [FallbackName<D>] extends [never]
  ? UndeclaredErrors<E, Failure<D> | SharedErrors<D, H, Except> | RefusedError>
  : UndeclaredErrors<E, Failure<D> | RefusedError>

/** Message for undeclared errors, or `never`. */
export type UndeclaredErrors<E, Declared> = unknown extends E ? never : UndeclaredError<Exclude<E, Declared>>

type UndeclaredError<E> = [E] extends [never]
  ? never
  : [TagOf<E>] extends [never]
    ? readonly ["the workflow can fail with an undeclared error: add it to .failure", E]
    : `the workflow can fail with '${TagOf<E>}', which is not declared: add it to .failure`

/** Errors and services that a handler adds to its workflow. It is an interface for the same reason as `Result`. */
export interface HandlerParts<H> {
  readonly error: H extends (context: never) => infer Out
    ? Result<Out>["error"]
    : H extends Handler<AnyDefinition, string, string, infer E, unknown>
      ? E
      : never
  readonly services: H extends (context: never) => infer Out
    ? Result<Out>["services"]
    : H extends Handler<AnyDefinition, string, string, unknown, infer R>
      ? R
      : never
}
