/** Deprecated exports of `sluice/durable/postgres`. */
import type { PostgresOptions } from "../journalOptions.ts"

/** @deprecated Use `import type { PostgresOptions } from "sluice/types"` instead. */
export type Options = PostgresOptions
