/** Join rules after the calls of their functions. */
import type { Strategy } from "./JoinRule.ts"
import type { AnyFunction } from "./Result.ts"

/** A join rule whose numbers and times are known. */
export type KnownStrategy = WithoutFunctions<Strategy<never>>

/** Join rule with the results of its functions in place of the functions. */
export type WithoutFunctions<S> = S extends unknown ? { readonly [K in keyof S]: Exclude<S[K], AnyFunction> } : never

/** Join rule that a function of the context computes for each run. */
export interface ComputedStrategy {
  readonly _tag: Strategy["_tag"]
  readonly computed: true
}
