/** Deprecated exports of `sluice/page`. */

export type {
  /** @deprecated Write `import type { RunsOf } from "sluice/types"`. */
  RunsOf
} from "../../core/builder/errorsAndServices.ts"
