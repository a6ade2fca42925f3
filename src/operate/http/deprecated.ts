/** Older names of `sluice/http`. */
import type { AnyDefinition } from "../../core/types/Table.ts"
import type * as Types from "../../types.ts"

/** @deprecated Write `import type { HistoryQuery } from "sluice/types"`. */
export type HistoryQuery = Types.HistoryQuery
/** @deprecated Write `import type { ListedRun } from "sluice/types"`. */
export type ListedRun<D extends AnyDefinition> = Types.ListedRun<D>
/** @deprecated Write `import type { RunPage } from "sluice/types"`. */
export type RunPage<D extends AnyDefinition> = Types.RunPage<D>
/** @deprecated Write `import type { StartRequest } from "sluice/types"`. */
export type StartRequest<Input> = Types.StartRequest<Input>

export type {
  /** @deprecated Write `import type { HttpEvent } from "sluice/types"`. */
  HttpEvent,
  /** @deprecated Write `import type { ListedVisit } from "sluice/types"`. */
  ListedVisit,
  /** @deprecated Write `import type { ListQuery } from "sluice/types"`. */
  ListQuery
} from "../../types.ts"
