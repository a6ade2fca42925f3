/** Deprecated join rules, which keep their original results and errors for backward compatibility. */
import type { DateTime, Duration } from "effect"
import { toDuration } from "../base/numericValidation.ts"
import type {
  PartialResults,
  PartialTimeout,
  Percentage,
  Quorum,
  Settled,
  Tolerance,
  Tolerate
} from "../types/deprecated.ts"
import type { AtLeastOne, Count, Share } from "../types/Literal.ts"
import type { Problem } from "../types/Problem.ts"

export type { PartialResults, PartialTimeout, Percentage, Quorum, Settled, Tolerance, Tolerate }

/**
 * Continues once `required` branches have succeeded, and interrupts the other branches. `results` are the successes in
 * the order of completion. Fails with `QuorumNotReached` if too few succeed.
 *
 * @deprecated Write `Join.atLeast(n)`, whose `results.successes` are in the order of the branches.
 */
export const quorum = <const Required extends number = number, Context = unknown>(
  required: AtLeastOne<"quorum", Required> | ((context: Context) => number)
): Quorum<Required, Context> => ({
  _tag: "quorum",
  // The parameter's type is an error message if the argument is invalid. Such a call does not compile, so the cast is
  // safe.
  required: required as Required
})

/**
 * Continues once the given fraction of the branches (rounded up) has succeeded, and interrupts the others. `results`
 * are the successes in the order of completion. Fails with `QuorumNotReached` if too few succeed.
 *
 * @deprecated Write `Join.atLeast("60%")`, whose `results.successes` are in the order of the branches.
 */
export const percentage = <const P extends number = number, Context = unknown>(
  share: Share<"percentage", P> | ((context: Context) => number)
): Percentage<Context> => ({
  _tag: "percentage",
  // The parameter's type is an error message if the argument is invalid. Such a call does not compile, so the cast is
  // safe.
  share: share as P
})

/**
 * Continues once `required` branches have succeeded, and interrupts the other branches. `results` is
 * `{ successes, failures, interrupted }`. Fails with `QuorumNotReached` if too few succeed.
 *
 * @deprecated Write `Join.atLeast(n)`, which does the same.
 */
export const partialResults = <const Required extends number = number, Context = unknown>(
  required: AtLeastOne<"partialResults", Required> | ((context: Context) => number)
): PartialResults<Required, Context> => ({
  _tag: "partialResults",
  // The parameter's type is an error message if the argument is invalid. Such a call does not compile, so the cast is
  // safe.
  required: required as Required
})

/**
 * Continues when all branches have ended, and at most a given number or share of them has failed. `results` is
 * `{ successes, failures }`. Fails with `ToleranceExceeded` if more branches fail.
 *
 * @deprecated Write `Join.allSettled({ failures: n })` or `Join.allSettled({ failures: "15%" })`.
 */
export const tolerate = <const F extends number = never, const R extends number = never, Context = unknown>(
  limit:
    | ({ readonly failures?: Count<"tolerate", F>; readonly rate?: Share<"tolerate", R> } & OneOf<F, R>)
    | ((context: Context) => Tolerance)
): Tolerate<Context> => ({
  _tag: "tolerate",
  // The cast is safe because `OneOf` ensures that an object argument has exactly one of `failures` and `rate`.
  limit: limit as unknown as Tolerate<Context>["limit"]
})

type OneOf<F, R> = [F] extends [never]
  ? [R] extends [never]
    ? Problem<"tolerate takes failures or rate">
    : unknown
  : [R] extends [never]
    ? unknown
    : Problem<"tolerate takes either failures or rate, not both">

/**
 * Continues when all branches have ended. `results` is `{ successes, failures }`.
 *
 * @deprecated Write `Join.allSettled`.
 */
export const settled: Settled = { _tag: "settled" }

/**
 * Continues when all branches have ended, or when `duration` has passed. Branches that are still running are
 * interrupted. `results` is `{ successes, failures, interrupted }`. Fails with `NoBranchCompleted` if no branch has
 * ended in time.
 *
 * @deprecated Write `Join.allSettled({ within })`, which does not fail.
 */
export const partialTimeout = <Context = unknown>(
  duration: Duration.Input | ((context: Context) => Duration.Input | DateTime.DateTime | Date)
): PartialTimeout<Context> => ({
  _tag: "partialTimeout",
  duration: typeof duration === "function" ? duration : toDuration(duration)
})
