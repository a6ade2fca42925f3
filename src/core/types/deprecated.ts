/** Types of the deprecated join strategies, such as `Join.quorum`. */
import type { DateTime, Duration } from "effect"
import type { NoBranchCompleted, QuorumNotReached, ToleranceExceeded } from "../base/Errors.ts"

type Computed<in Context, out A> = (context: Context) => A

/** @deprecated Write `import type { AtLeast } from "sluice/types"`. */
export interface Quorum<out Required extends number, in Context = unknown> {
  readonly _tag: "quorum"
  readonly required: Required | Computed<Context, number>
}

/** @deprecated Write `import type { AtLeast } from "sluice/types"`. */
export interface Percentage<in Context = unknown> {
  readonly _tag: "percentage"
  readonly share: number | Computed<Context, number>
}

/** @deprecated Write `import type { AtLeast } from "sluice/types"`. */
export interface PartialResults<out Required extends number, in Context = unknown> {
  readonly _tag: "partialResults"
  readonly required: Required | Computed<Context, number>
}

/** @deprecated Write `import type { FewFailed } from "sluice/types"`. */
export interface Tolerate<in Context = unknown> {
  readonly _tag: "tolerate"
  readonly limit: Tolerance | Computed<Context, Tolerance>
}

/** @deprecated Write `import type { Amount } from "sluice/types"`. */
export type Tolerance = { readonly failures: number } | { readonly rate: number }

/** @deprecated Write `import type { AllSettled } from "sluice/types"`. */
export interface Settled {
  readonly _tag: "settled"
}

/** @deprecated Write `import type { AllSettled } from "sluice/types"`. */
export interface PartialTimeout<in Context = unknown> {
  readonly _tag: "partialTimeout"
  readonly duration: Duration.Duration | Computed<Context, Duration.Input | DateTime.DateTime | Date>
}

export type DeprecatedStrategy<Context = unknown, Required extends number = number> =
  | Quorum<Required, Context>
  | Percentage<Context>
  | PartialResults<Required, Context>
  | Tolerate<Context>
  | Settled
  | PartialTimeout<Context>

export interface DeprecatedResults<Success, Settled, Partial> {
  readonly quorum: ReadonlyArray<Success>
  readonly percentage: ReadonlyArray<Success>
  readonly partialResults: Partial
  readonly tolerate: Settled
  readonly settled: Settled
  readonly partialTimeout: Partial
}

export interface DeprecatedErrors<Success, Failure> {
  readonly quorum: QuorumNotReached<Success, Failure>
  readonly percentage: QuorumNotReached<Success, Failure>
  readonly partialResults: QuorumNotReached<Success, Failure>
  readonly tolerate: ToleranceExceeded<Failure>
  readonly settled: never
  readonly partialTimeout: NoBranchCompleted
}
