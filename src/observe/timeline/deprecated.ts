/** Deprecated exports of `sluice/timeline`. */
import type * as OptionsTypes from "./options.ts"

/** @deprecated Write `import type { TimelineSvgOptions } from "sluice/types"`. */
export type SvgOptions = OptionsTypes.TimelineSvgOptions
/** @deprecated Write `import type { TimelineOptions } from "sluice/types"`. */
export type TimelineOptions = OptionsTypes.TimelineOptions
