/** Older names of types in `Join`. */
import type * as Types from "../../types.ts"

/** @deprecated Write `import type { All } from "sluice/types"`. */
export type All = Types.All
/** @deprecated Write `import type { AllSettled } from "sluice/types"`. */
export type AllSettled<Context = unknown> = Types.AllSettled<Context>
/** @deprecated Write `import type { AllSettledRule } from "sluice/types"`. */
export type AllSettledRule = Types.AllSettledRule
/** @deprecated Write `import type { Amount } from "sluice/types"`. */
export type Amount = Types.Amount
/** @deprecated Write `import type { Any } from "sluice/types"`. */
export type Any = Types.Any
/** @deprecated Write `import type { AtLeast } from "sluice/types"`. */
export type AtLeast<Least extends number, Context = unknown> = Types.AtLeast<Least, Context>
/** @deprecated Write `import type { FewFailed } from "sluice/types"`. */
export type FewFailed<Context = unknown> = Types.FewFailed<Context>
/** @deprecated Write `import type { RuleName } from "sluice/types"`. */
export type RuleName = Types.RuleName
/** @deprecated Write `import type { SettledOptions } from "sluice/types"`. */
export type SettledOptions<Context, Failures> = Types.SettledOptions<Context, Failures>

export type {
  /** @deprecated Write `import type { Computed } from "sluice/types"`. */
  Computed,
  /** @deprecated Write `import type { Strategy } from "sluice/types"`. */
  Strategy,
  /** @deprecated Write `import type { Tolerated } from "sluice/types"`. */
  Tolerated
} from "../../types.ts"
