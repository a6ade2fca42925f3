/**
 * Older names of `sluice/durable`.
 */
import type { Effect } from "effect"
import type { RunNotFound } from "../Errors.ts"
import type { HasGraph } from "../graph/Graph.ts"
import type { AnyDefinition, ServiceOf } from "../types/Table.ts"
import * as operations from "./client/operations.ts"
import { using } from "./client/service.ts"
import type { JournalUnavailable, RunNotReady, VisitNotFound } from "./contract/durableErrors.ts"

/**
 * Ends a run without undoing its steps.
 *
 * @deprecated Write `Durable.cancel(Order, id, { compensate: false })`.
 */
export const terminate = <D extends AnyDefinition>(
  definition: D & HasGraph,
  id: string
): Effect.Effect<void, JournalUnavailable | RunNotFound, ServiceOf<D>> =>
  using(definition, (client) => operations.tell(client, id, "terminate"))

/**
 * Moves a run back to an earlier visit.
 *
 * @deprecated Write `Durable.retry(Order, id, { visit: 0 })`.
 */
export const rewind = <D extends AnyDefinition>(
  definition: D & HasGraph,
  id: string,
  options: { readonly to: number }
): Effect.Effect<void, JournalUnavailable | RunNotFound | RunNotReady | VisitNotFound, ServiceOf<D>> =>
  using(definition, (client) => operations.rewind(client, id, options.to))

export type {
  /** @deprecated Write `import type { CompletedStep } from "sluice/types"`. */
  CompletedStep,
  /** @deprecated Write `import type { DurableStartOptions } from "sluice/types"`. */
  DurableStartOptions as StartOptions,
  /** @deprecated Write `import type { Entry } from "sluice/types"`. */
  Entry,
  /** @deprecated Write `import type { RunAt } from "sluice/types"`. */
  RunAt,
  /** @deprecated Write `import type { RunEnded } from "sluice/types"`. */
  RunEnded,
  /** @deprecated Write `import type { RunEndedIn } from "sluice/types"`. */
  RunEndedIn,
  /** @deprecated Write `import type { RunFilter } from "sluice/types"`. */
  RunFilter,
  /** @deprecated Write `import type { RunIn } from "sluice/types"`. */
  RunIn,
  /** @deprecated Write `import type { RunUnread } from "sluice/types"`. */
  RunUnread,
  /** @deprecated Write `import type { SentSignal } from "sluice/types"`. */
  SentSignal as Signal,
  /** @deprecated Write `import type { StateSummary } from "sluice/types"`. */
  StateSummary,
  /** @deprecated Write `import type { Summary } from "sluice/types"`. */
  Summary,
  /** @deprecated Write `import type { VisitIn } from "sluice/types"`. */
  VisitIn,
  /** @deprecated Write `import type { VisitUnread } from "sluice/types"`. */
  VisitUnread
} from "./client/DurableRun.ts"
export type {
  /** @deprecated Write `import type { Counts } from "sluice/types"`. */
  Counts,
  /** @deprecated Write `import type { EndedStatus } from "sluice/types"`. */
  EndedStatus,
  /** @deprecated Write `import type { Priority } from "sluice/types"`. */
  Priority
} from "./contract/Journal.ts"
export type {
  /** @deprecated Write `import type { Migration } from "sluice/types"`. */
  Migration
} from "./versions/Migration.ts"
export type {
  /** @deprecated Write `import type { DurableOptions } from "sluice/types"`. */
  DurableOptions,
  /** @deprecated Write `import type { DurableTagOptions } from "sluice/types"`. */
  TagOptions
} from "./worker/DurableOptions.ts"
