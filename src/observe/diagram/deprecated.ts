/** Deprecated exports of `sluice/diagram`. */
import type * as OptionsTypes from "./options.ts"

/** @deprecated Write `import type { DiagramOptions } from "sluice/types"`. */
export type DiagramOptions = OptionsTypes.DiagramOptions
/** @deprecated Write `import type { Drawable } from "sluice/types"`. */
export type Drawable = OptionsTypes.Drawable
/** @deprecated Write `import type { DiagramSvgOptions } from "sluice/types"`. */
export type SvgOptions = OptionsTypes.DiagramSvgOptions
