/**
 * Older names of `sluice/timeline`.
 */
import type * as Types from "../../types.ts"

/** @deprecated Write `import type { TimelineSvgOptions } from "sluice/types"`. */
export type SvgOptions = Types.TimelineSvgOptions
/** @deprecated Write `import type { TimelineOptions } from "sluice/types"`. */
export type TimelineOptions = Types.TimelineOptions
