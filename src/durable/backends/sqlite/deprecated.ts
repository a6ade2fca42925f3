/** Deprecated exports of `sluice/durable/sqlite`. */
import type { SqliteOptions } from "../journalOptions.ts"

/** @deprecated Write `import type { SqliteOptions } from "sluice/types"`. */
export type Options = SqliteOptions
