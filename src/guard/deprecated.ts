/**
 * Older names of `sluice/guard`.
 */
import type * as Types from "../types.ts"

/** @deprecated Write `import type { CircuitBreakerOptions } from "sluice/types"`. */
export type CircuitBreakerOptions<Key, Id> = Types.CircuitBreakerOptions<Key, Id>
/** @deprecated Write `import type { RateLimiterOptions } from "sluice/types"`. */
export type RateLimiterOptions<Key, Limit extends number> = Types.RateLimiterOptions<Key, Limit>

export type {
  /** @deprecated Write `import type { Guard } from "sluice/types"`. */
  Guard
} from "../types.ts"
