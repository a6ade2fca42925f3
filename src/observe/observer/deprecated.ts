/**
 * Older names of `sluice/observer`.
 */
import type * as Types from "../../types.ts"

/** @deprecated Write `import type { ObserverOptions } from "sluice/types"`. */
export type ObserverOptions = Types.ObserverOptions
