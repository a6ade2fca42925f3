/** Deprecated exports of `sluice/observer`. */
import type * as OptionsTypes from "./options.ts"

/** @deprecated Write `import type { ObserverOptions } from "sluice/types"`. */
export type ObserverOptions = OptionsTypes.ObserverOptions
