/** Deprecated exports of `sluice/http`. */
import type { AnyDefinition } from "../../core/types/Table.ts"
import type * as HttpDataTypes from "./HttpData.ts"

/** @deprecated Write `import type { HistoryQuery } from "sluice/types"`. */
export type HistoryQuery = HttpDataTypes.HistoryQuery
/** @deprecated Write `import type { ListedRun } from "sluice/types"`. */
export type ListedRun<D extends AnyDefinition> = HttpDataTypes.ListedRun<D>
/** @deprecated Write `import type { RunPage } from "sluice/types"`. */
export type RunPage<D extends AnyDefinition> = HttpDataTypes.RunPage<D>
/** @deprecated Write `import type { StartRequest } from "sluice/types"`. */
export type StartRequest<Input> = HttpDataTypes.StartRequest<Input>

export type {
  /** @deprecated Write `import type { HttpEvent } from "sluice/types"`. */
  HttpEvent,
  /** @deprecated Write `import type { ListedVisit } from "sluice/types"`. */
  ListedVisit,
  /** @deprecated Write `import type { ListQuery } from "sluice/types"`. */
  ListQuery
} from "./HttpData.ts"
