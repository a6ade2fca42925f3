/** Deprecated aliases in the `Join` namespace, for types that have moved to `sluice/types`. */
import type * as JoinRuleTypes from "../types/JoinRule.ts"

/** @deprecated Write `import type { All } from "sluice/types"`. */
export type All = JoinRuleTypes.All
/** @deprecated Write `import type { AllSettled } from "sluice/types"`. */
export type AllSettled<Context = unknown> = JoinRuleTypes.AllSettled<Context>
/** @deprecated Write `import type { AllSettledRule } from "sluice/types"`. */
export type AllSettledRule = JoinRuleTypes.AllSettledRule
/** @deprecated Write `import type { Amount } from "sluice/types"`. */
export type Amount = JoinRuleTypes.Amount
/** @deprecated Write `import type { Any } from "sluice/types"`. */
export type Any = JoinRuleTypes.Any
/** @deprecated Write `import type { AtLeast } from "sluice/types"`. */
export type AtLeast<Least extends number, Context = unknown> = JoinRuleTypes.AtLeast<Least, Context>
/** @deprecated Write `import type { FewFailed } from "sluice/types"`. */
export type FewFailed<Context = unknown> = JoinRuleTypes.FewFailed<Context>
/** @deprecated Write `import type { RuleName } from "sluice/types"`. */
export type RuleName = JoinRuleTypes.RuleName
/** @deprecated Write `import type { SettledOptions } from "sluice/types"`. */
export type SettledOptions<Context, Failures> = JoinRuleTypes.SettledOptions<Context, Failures>

export type {
  /** @deprecated Write `import type { Computed } from "sluice/types"`. */
  Computed,
  /** @deprecated Write `import type { Strategy } from "sluice/types"`. */
  Strategy,
  /** @deprecated Write `import type { Tolerated } from "sluice/types"`. */
  Tolerated
} from "../types/JoinRule.ts"
