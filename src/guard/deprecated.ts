/** Deprecated exports of `sluice/guard`. */
import type * as OptionsTypes from "./options.ts"

/** @deprecated Write `import type { CircuitBreakerOptions } from "sluice/types"`. */
export type CircuitBreakerOptions<Key, Id> = OptionsTypes.CircuitBreakerOptions<Key, Id>
/** @deprecated Write `import type { RateLimiterOptions } from "sluice/types"`. */
export type RateLimiterOptions<Key, Limit extends number> = OptionsTypes.RateLimiterOptions<Key, Limit>

export type {
  /** @deprecated Write `import type { Guard } from "sluice/types"`. */
  Guard
} from "./options.ts"
