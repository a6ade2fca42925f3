/** Deprecated exports of `sluice/durable`, which remain for backward compatibility. */
import type { Effect } from "effect"
import type { RunNotFound } from "../core/base/Errors.ts"
import type { JournalUnavailable } from "../core/base/JournalUnavailable.ts"
import type * as Status from "../core/base/status.ts"
import type { HasGraph } from "../core/graph/Graph.ts"
import type { AnyDefinition, ExitName, ServiceOf } from "../core/types/Table.ts"
import type * as Runs from "./client/DurableRun.ts"
import * as operations from "./client/operations.ts"
import { withClientForRun } from "./client/service.ts"
import type { RunNotReady, VisitNotFound } from "./journal/durableErrors.ts"
import type * as Contract from "./journal/Journal.ts"
import type * as Versions from "./versions/Migration.ts"
import type * as Options from "./worker/DurableOptions.ts"

/**
 * Ends a run without undoing its steps.
 *
 * @deprecated Write `Durable.cancel(Order, id, { compensate: false })`.
 */
export const terminate = <D extends AnyDefinition>(
  definition: D & HasGraph,
  id: string
): Effect.Effect<void, JournalUnavailable | RunNotFound, ServiceOf<D>> =>
  withClientForRun(definition, id, (client, id) => operations.command(client, id, "terminate"))

/**
 * Moves a run back to an earlier step. `to` is the number of that step in the run's history.
 *
 * @deprecated Write `Durable.retry(Order, id, { visit: 0 })`.
 */
export const rewind = <D extends AnyDefinition>(
  definition: D & HasGraph,
  id: string,
  options: { readonly to: number }
): Effect.Effect<void, JournalUnavailable | RunNotFound | RunNotReady | VisitNotFound, ServiceOf<D>> =>
  withClientForRun(definition, id, (client, id) => operations.rewind(client, id, options.to))

/** @deprecated Write `import type { CompletedStep } from "sluice/types"`. */
export type CompletedStep = Runs.CompletedStep
/** @deprecated Write `import type { Counts } from "sluice/types"`. */
export type Counts = Contract.Counts
/** @deprecated Write `import type { DurableOptions } from "sluice/types"`. */
export type DurableOptions<M = ReadonlyArray<Versions.AnyMigration>> = Options.DurableOptions<M>
/** @deprecated Write `import type { EndedStatus } from "sluice/types"`. */
export type EndedStatus = Status.EndedStatus
/** @deprecated Write `import type { Migration } from "sluice/types"`. */
export type Migration<Name extends string, From extends number, To extends number, R> = Versions.Migration<
  Name,
  From,
  To,
  R
>
/** @deprecated Write `import type { Priority } from "sluice/types"`. */
export type Priority = Status.Priority
/** @deprecated Write `import type { RunEndedIn } from "sluice/types"`. */
export type RunEndedIn<D extends AnyDefinition, X extends ExitName<D>> = Runs.RunEndedIn<D, X>
/** @deprecated Write `import type { RunFilter } from "sluice/types"`. */
export type RunFilter<D extends AnyDefinition> = Runs.RunFilter<D>
/** @deprecated Write `import type { RunIn } from "sluice/types"`. */
export type RunIn<D extends AnyDefinition, N extends Runs.PlaceName<D>> = Runs.RunIn<D, N>
/** @deprecated Write `import type { RunUnread } from "sluice/types"`. */
export type RunUnread<D extends AnyDefinition> = Runs.RunUnread<D>
/** @deprecated Write `import type { DurableStartOptions } from "sluice/types"`. */
export type StartOptions = Runs.DurableStartOptions
/** @deprecated Write `import type { StateSummary } from "sluice/types"`. */
export type StateSummary<Name extends string> = Runs.StateSummary<Name>
/** @deprecated Write `import type { Summary } from "sluice/types"`. */
export type Summary<D extends AnyDefinition> = Runs.Summary<D>
/** @deprecated Write `import type { DurableTagOptions } from "sluice/types"`. */
export type TagOptions<D extends AnyDefinition> = Options.TagOptions<D>
/** @deprecated Write `import type { VisitIn } from "sluice/types"`. */
export type VisitIn<D extends AnyDefinition, N extends Runs.PlaceName<D>> = Runs.VisitIn<D, N>
/** @deprecated Write `import type { VisitUnread } from "sluice/types"`. */
export type VisitUnread = Runs.VisitUnread

export type {
  /** @deprecated Write `import type { Entry } from "sluice/types"`. */
  Entry,
  /** @deprecated Write `import type { RunAt } from "sluice/types"`. */
  RunAt,
  /** @deprecated Write `import type { RunEnded } from "sluice/types"`. */
  RunEnded,
  /** @deprecated Write `import type { SentSignal } from "sluice/types"`. */
  SentSignal as Signal
} from "./client/DurableRun.ts"
