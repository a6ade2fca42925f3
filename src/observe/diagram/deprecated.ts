/**
 * Older names of `sluice/diagram`.
 */
import type * as Types from "../../types.ts"

/** @deprecated Write `import type { DiagramOptions } from "sluice/types"`. */
export type DiagramOptions = Types.DiagramOptions
/** @deprecated Write `import type { Drawable } from "sluice/types"`. */
export type Drawable = Types.Drawable
/** @deprecated Write `import type { DiagramSvgOptions } from "sluice/types"`. */
export type SvgOptions = Types.DiagramSvgOptions
