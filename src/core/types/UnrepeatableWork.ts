/**
 * Rejects `.retry` and `.undo` around a call of a child workflow, and `.retry` after a durable join with undos.
 * `graph/unrepeatableWork.ts` gives the reasons, and repeats the checks at start-up.
 *
 * `Workflow.call` looks like any other function, so its result has the brand `ChildCall`. A handler carries that brand among
 * the errors of its `Own` type. Those already depend on the function's result, so a generic helper loses no inference.
 */
import type { Effect } from "effect"
import type { CompensationFailed, JoinTimeout } from "../base/Errors.ts"
import type { IfDurable } from "./DurableRules.ts"
import type { OwnTypes, TimeoutOf } from "./Own.ts"
import type { IsUnchecked } from "./Problem.ts"
import type { AnyDefinition } from "./Table.ts"

declare const CallKey: unique symbol

/** Brands the work of `Workflow.call`. */
export interface ChildCall {
  readonly [CallKey]: true
}

/** `ChildCall` if `Out` is the result of `Workflow.call`, otherwise `never`. */
export type CallIn<Out> = IsUnchecked<Out> extends true ? never : Out extends ChildCall ? ChildCall : never

/** The names of a split's branches that call a child. */
export type CallingBranches<Branches> = {
  [K in keyof Branches]-?: Branches[K] extends ((context: never) => infer Out) | undefined
    ? [CallIn<Out>] extends [never]
      ? never
      : K
    : never
}[keyof Branches]

/** `ChildCall` if the work that `Own` describes calls a child, otherwise `never`. */
export type CallOf<Own> = Own extends { readonly work: Effect.Effect<unknown, infer E> } ? CallIn<E> : never

declare const InCallKey: unique symbol

/** Brands the context of a `Branch` that calls a child. It is optional, so that a helper for any branch accepts that one. */
export interface InCall {
  readonly [InCallKey]?: true
}

/** The context of a branch's policies. `Call` is `never` unless the branch calls a child. */
export type PolicyContext<Context, Call> = Context & ([Call] extends [never] ? unknown : InCall)

declare const ListeningKey: unique symbol

/** Brands a handler on which `.retry` is always allowed: the shared step, or one that has a signal or timer handler. */
export interface Listening {
  readonly [ListeningKey]?: true
}

/** Preserves the `Listening` brand when another policy is chained. */
export type StillListening<Handler> = keyof Listening extends keyof Handler ? Listening : unknown

/** The errors `E` if a `.retry` skips the work, because even an endless retry then lets them through. */
export type Unretried<D extends AnyDefinition, Handler, Own, E> = keyof Listening extends keyof Handler
  ? [RetryProblem<D, string, Own>] extends [never]
    ? never
    : E
  : never

/** `true` if a shared `.retry` skips the work of one of the handlers `H`, otherwise `never`. */
export type SkipsRetry<D extends AnyDefinition, H> = H extends (context: never) => infer Out
  ? [CallIn<Out>] extends [never]
    ? never
    : true
  : H extends { readonly [OwnTypes]: infer Own }
    ? [RetryProblem<D, string, Own>] extends [never]
      ? never
      : true
    : never

/** Rejects a `.retry` that would cover nothing but unrepeatable work. */
export type MisplacedRetry<D extends AnyDefinition, N extends string, Handler, Own> =
  StillListening<Handler> extends Listening ? never : RetryProblem<D, N, Own>

type RetryProblem<D extends AnyDefinition, N extends string, Own> =
  JoinTimeout extends TimeoutOf<Own>
    ? [CallOf<Own>] extends [never]
      ? CompensationFailed extends Own
        ? IfDurable<
            D,
            `.retry after .join undoes and repeats every branch of state '${N}': retry each branch in .policy, before .join`
          >
        : never
      : `a call has only one child, so .retry cannot repeat the join of state '${N}': put .retry on the child's states, or on the other branches in .policy`
    : [CallOf<Own>] extends [never]
      ? never
      : `a call has only one child, so .retry cannot repeat state '${N}': put .retry on the child's states`

/** Rejects a `.retry` in the policy of a branch that calls a child. */
export type RetriedBranchCall<Context> =
  IsUnchecked<Context> extends true
    ? never
    : keyof InCall extends keyof Context
      ? "a call has only one child, so .retry cannot repeat this branch: put .retry on the child's states"
      : never

/** Rejects an `.undo` of `Subject`, unless `Call` is `never`. */
export type UndoneCall<Subject extends string, Call> = [Call] extends [never]
  ? never
  : `a child undoes its own steps, so ${Subject} takes no .undo: put .undo on the child's states`
