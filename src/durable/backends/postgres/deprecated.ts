/** Deprecated exports of `sluice/durable/postgres`. */
import type { PostgresOptions } from "../journalOptions.ts"

/** @deprecated Write `import type { PostgresOptions } from "sluice/types"`. */
export type Options = PostgresOptions
