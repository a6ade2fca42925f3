/** Join rules as data. `Join` makes them. */
import type { DateTime, Duration } from "effect"
import type { DeprecatedStrategy } from "./deprecated.ts"
import type { Count, Percent } from "./Literal.ts"
import type { NoProblem } from "./Problem.ts"
import type { ShortDuration } from "./ShortDuration.ts"

/** Function of the context that returns a value for each run. */
export type Computed<in Context, out A> = (context: Context) => A

/** Number of branches, or a share of all: `"60%"`. */
export type Amount = number | `${number}%`

/** Rule that continues when all branches have succeeded. */
export interface All {
  readonly _tag: "all"
}

/** Rule that continues with the first success. */
export interface Any {
  readonly _tag: "any"
}

/** Rule that continues with a number of successes, or a share of the branches. */
export interface AtLeast<out Least extends number, in Context = unknown> {
  readonly _tag: "atLeast"
  // The name differs from that of the count of a quorum. With equal names, the compiler could not infer either from a union of both.
  readonly successes: Least | `${number}%` | Computed<Context, Amount>
}

/** Rule that continues when all branches have ended, or when the time is up. */
export interface AllSettled<in Context = unknown> {
  readonly _tag: "allSettled"
  readonly within?: Duration.Duration | Computed<Context, Duration.Input | DateTime.DateTime | Date> | undefined
}

/** Rule of `allSettled({ failures })`, which can fail. Events and metrics name both `allSettled`. */
export interface FewFailed<in Context = unknown> {
  readonly _tag: "fewFailed"
  readonly failures: Amount | Computed<Context, Amount>
  readonly within?: Duration.Duration | Computed<Context, Duration.Input | DateTime.DateTime | Date> | undefined
}

/** Any join rule. It is plain data, except for functions of the context. */
export type Strategy<Context = unknown, Least extends number = number> =
  | All
  | Any
  | AtLeast<Least, Context>
  | AllSettled<Context>
  | FewFailed<Context>
  | DeprecatedStrategy<Context, Least>

/** Name of a join rule in events and metrics. */
export type RuleName = Exclude<Strategy["_tag"], "fewFailed">

/** Options of `allSettled`. */
export interface SettledOptions<Context, Failures, Text = never> {
  /**
   * Longest time to wait for branches, zero or more, or a point in time. A function of the context can return either. Branches that still
   * run then are interrupted. Default: no limit.
   */
  readonly within?:
    | ShortDuration<Text>
    | Duration.Input
    | ((context: Context) => Duration.Input | DateTime.DateTime | Date)
    | undefined
  /**
   * Number of branches that may fail, or a share such as `"15%"`, which is rounded down. A function of the context can return either.
   * Default: all.
   */
  readonly failures?: Failures
}

/** Number of branches that may fail, as `allSettled` takes it. */
export type Tolerated<Context> = Amount | ((context: Context) => Amount) | undefined

type FailuresProblem<A> = A extends number
  ? Exclude<Count<"failures", A>, A>
  : A extends `${number}%`
    ? Exclude<Percent<"failures", A>, A>
    : never

/** Rule that `allSettled` makes. It can fail only if `failures` is given. Without `failures`, the compiler infers the whole constraint. */
type SettledRule<Context, Failures> = [Failures] extends [undefined]
  ? AllSettled<Context>
  : [Amount | undefined] extends [Failures]
    ? AllSettled<Context>
    : FewFailed<Context>

/** Type of `allSettled`: a rule, and a function that makes one. */
export interface AllSettledRule extends AllSettled {
  <Context, const Failures extends Tolerated<Context>, Text extends string = never>(
    options: SettledOptions<Context, Failures & NoProblem<FailuresProblem<Failures>>, Text>
  ): SettledRule<Context, Failures>
}
