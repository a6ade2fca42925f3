/** Deprecated exports of `sluice/durable/sqlite`. */
import type { SqliteOptions } from "../journalOptions.ts"

/** @deprecated Use `import type { SqliteOptions } from "sluice/types"` instead. */
export type Options = SqliteOptions
