/**
 * Stubs for a state, its branches or its items. Their types come from the workflow, or from a handler. A handler also knows the failures
 * that its own policies catch.
 */
import type { Effect } from "effect"
import type { IsAny } from "type-fest"
import type { Rejected } from "../base/Errors.ts"
import type { AnyHandler, HandlerTypes } from "./AnyHandler.ts"
import type { BranchContext, Context, ItemContext } from "./Context.ts"
import type { Inherited, NameOf } from "./Name.ts"
import type { OwnBranch, OwnItems, OwnTypes, OwnWork } from "./Own.ts"
import type { NoProblem, Problem } from "./Problem.ts"
import type { Result, ResultProblem, TagOf } from "./Result.ts"
import type { AnyDefinition, DefinitionTypes, ExitName, Failure, StateName, WorkflowName } from "./Table.ts"
import type { Transition } from "./Transition.ts"
import type { CheckedValue } from "./Value.ts"

/** Key for the types of a stub. No value has it. */
declare const StubTypes: unique symbol

/** A stub for state `N` of the definition `D`, or for a part of that state. It needs the services `R`. */
export interface Stub<out D extends AnyDefinition, out N extends string, out R> {
  readonly [StubTypes]: { readonly definition: D; readonly state: N; readonly services: R }
}

/** Any stub for any state of any definition. */
export type AnyStub = Stub<AnyDefinition, string, unknown>

/** A handler with the type of the work inside its policies. A route has no such work. */
export interface Stubbable<out D extends AnyDefinition, out N extends string, out Own> {
  readonly [HandlerTypes]: { readonly definition: D; readonly state: N }
  readonly [OwnTypes]?: Own
}

/** Outcome of a state: a function of its context that returns a transition, or an Effect that never succeeds. */
export type StateOutcome<D extends AnyDefinition, N extends StateName<D>> =
  | ((context: Context<D, N>) => unknown)
  | Effect.Effect<unknown, unknown, unknown>

/** Stubs for some states, by name. A handler is accepted here, because `CheckedStubs` has a message for it. */
export type Stubs<D extends AnyDefinition> = {
  readonly [N in StateName<D>]?: StateOutcome<D, N> | AnyStub | AnyHandler | Inherited<N>
}

/** `unknown` for each valid stub, a message for any other. */
export type CheckedStubs<D extends AnyDefinition, E, S> = {
  readonly [K in keyof S]: CheckedKey<D, NameOf<K>, E, S[K]>
}

type CheckedKey<D extends AnyDefinition, N, E, S> =
  N extends StateName<D>
    ? CheckedStub<D, N, E, S>
    : N extends ExitName<D>
      ? Problem<`'${N & string}' is an exit, not a state`>
      : Problem<`'${N & string}' is not a state`>

// In a generic helper, the compiler does not know the function yet, and uses `never`.
type CheckedStub<D extends AnyDefinition, N extends StateName<D>, E, S> = [S] extends [never]
  ? unknown
  : S extends Stub<infer Of, infer State, infer _R>
    ? string extends State
      ? unknown
      : [Of[typeof DefinitionTypes]] extends [D[typeof DefinitionTypes]]
        ? State extends N
          ? unknown
          : Problem<`this stub is for state '${State}', not for '${N}'`>
        : Problem<`this stub for state '${N}' belongs to another definition`>
    : S extends AnyHandler
      ? Problem<`the stub for state '${N}' is a handler: use a function, or Testing.stub(handler, ...)`>
      : CheckedOutcome<D, N, S, StubErrors<N, E, S>>

/** `unknown` for an outcome that is a transition of `N`, or that never succeeds. A message for any other. */
export type CheckedOutcome<D extends AnyDefinition, N extends StateName<D>, S, ErrorProblem> =
  S extends Effect.Effect<infer A, unknown, unknown>
    ? [A] extends [never]
      ? NoProblem<ErrorProblem>
      : unknown extends A
        ? unknown
        : Problem<`the Effect for state '${N}' succeeds without a transition: use a function, ({ to }) => to.X(...)`>
    : S extends (context: never) => infer Out
      ? IsAny<Out> extends true
        ? unknown
        : NoProblem<ResultProblem<D, N, Result<Out>["value"]> | ErrorProblem>
      : unknown

type StubErrors<N extends string, E, S> = WrongError<
  `state '${N}'`,
  Exclude<OutcomeParts<S>["error"], E>,
  "but the workflow never does: use Testing.stub(handler, ...) if the handler catches it"
>

/** The message for a failure that the work of a handler cannot have, or `never`. */
export type WorkErrors<N extends string, Own, S> = WrongError<
  `state '${N}'`,
  Exclude<OutcomeParts<S>["error"], Own extends OwnWork<infer E> ? E : never>,
  "but the real work never does"
>

type WrongError<Of extends string, X, Why extends string> = unknown extends X
  ? never
  : [X] extends [never]
    ? never
    : [TagOf<X>] extends [never]
      ? readonly [`the stub for ${Of} fails with this error, ${Why}`, X]
      : `the stub for ${Of} fails with '${TagOf<X>}', ${Why}`

/** The message for a failure that no part of the work of a handler can have, or `never`. */
export type PartErrors<N extends string, Own, X> = WrongError<
  `state '${N}'`,
  Exclude<X, ErrorOf<Own>>,
  "but the real work never does"
>

/** Message for a handler with branches or items, which need stubs of their own, or `never`. */
export type NoWork<N extends string, Own> = [Extract<Own, AnyBranch>] extends [never]
  ? [Extract<Own, AnyItems>] extends [never]
    ? never
    : `state '${N}' is a forEach: use Testing.items`
  : `state '${N}' is a split: use Testing.branches`

/** The message for a handler that has no items, or `never`. */
export type NoItems<N extends string, Own> = [Extract<Own, AnyItems>] extends [never]
  ? `state '${N}' is not a forEach: use Testing.stub, or Testing.branches for a split`
  : never

type AnyBranch = OwnBranch<unknown, unknown, unknown>
type AnyItems = OwnItems<unknown, unknown, unknown>

/** A value, an Effect or a Promise of it, or a generator that returns it. */
type Giving<A> =
  | A
  | Effect.Effect<A, unknown, unknown>
  | PromiseLike<A>
  | Generator<Effect.Effect<unknown, unknown, unknown>, A, never>

/** Stubs for some branches of a split, by name. */
export type BranchOutcomes<D extends AnyDefinition, N extends StateName<D>, Own> = {
  readonly [K in BranchName<Own>]?: BranchOutcome<D, N, Extract<Own, OwnBranch<K, unknown, unknown>>> | Inherited<K>
}

type BranchName<Own> = Extract<Own, AnyBranch>["branch"] & string

type BranchOutcome<D extends AnyDefinition, N extends StateName<D>, B> =
  B extends OwnBranch<unknown, infer A, unknown>
    ? Effect.Effect<A, unknown, unknown> | ((context: BranchContext<D, N>) => Giving<A>)
    : never

/** `unknown` for each stub that is valid for its branch, a message for any other stub or name. */
export type CheckedBranchOutcomes<N extends string, Own, S> = {
  readonly [K in keyof S]: K extends Extract<Own, AnyBranch>["branch"]
    ? CheckedValue<`the stub for branch '${K & string}'`, OutOf<S[K]>> &
        NoProblem<
          WrongError<
            `branch '${K & string}'`,
            Exclude<OutcomeParts<S[K]>["error"], ErrorOf<Extract<Own, OwnBranch<K, unknown, unknown>>>>,
            "but the real work never does"
          >
        >
    : Problem<`state '${N}' has no branch '${K & string}'`>
}

/** A stub for the work of each item of a forEach. */
export type ItemOutcome<D extends AnyDefinition, N extends StateName<D>, Own> =
  Extract<Own, AnyItems> extends OwnItems<infer Item, infer A, unknown>
    ? Effect.Effect<A, unknown, unknown> | ((context: ItemContext<D, N, Item>) => Giving<A>)
    : never

/** `unknown` for a stub that is valid for the items, a message for any other. */
export type CheckedItemOutcome<N extends string, Own, S> = CheckedValue<
  `the stub for the items of state '${N}'`,
  OutOf<S>
> &
  NoProblem<
    WrongError<
      `the items of state '${N}'`,
      Exclude<OutcomeParts<S>["error"], ErrorOf<Extract<Own, AnyItems>>>,
      "but the real work never does"
    >
  >

/** `unknown` for an outcome that is a transition to an exit, or that never succeeds. A message for any other. */
export type CheckedCallee<D extends AnyDefinition, S> = Result<OutOf<S>>["value"] extends infer Value
  ? unknown extends Value
    ? unknown
    : [Value] extends [ExitTransitions<D>]
      ? NoProblem<
          WrongError<
            `workflow '${WorkflowName<D>}'`,
            Exclude<OutcomeParts<S>["error"], Failure<D>>,
            "which .failure does not declare"
          >
        >
      : Problem<`the stub for workflow '${WorkflowName<D>}' must return a transition: call a function of its 'to'`>
  : never

type ExitTransitions<D extends AnyDefinition> = { [X in ExitName<D>]: Transition<D, X> }[ExitName<D>]

type ErrorOf<Part> = Part extends { readonly work: Effect.Effect<unknown, infer E> } ? E : never

/** Types of the parts of a stub. It is an interface for the same reason as `Result`. */
export interface OutcomeParts<S> {
  /** Every async function has `Rejected` in its type, so any stub may have it. */
  readonly error: Exclude<Result<OutOf<S>>["error"], Rejected>
  readonly services: S extends Stub<infer _D, infer _N, infer R> ? R : Result<OutOf<S>>["services"]
}

/** Result of a function, or the type itself if it is not a function. */
type OutOf<S> = S extends (context: never) => infer Out ? Out : S

/** Services that the stubs of a record need. `never` if nothing is known of the record, or there is none. */
export type StubServices<S> = unknown extends OutcomeParts<S[keyof S]>["services"]
  ? never
  : OutcomeParts<S[keyof S]>["services"]
