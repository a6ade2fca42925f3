/** What each bulk action promises, which runs it applies to, and how it changes them. */
import { Clock, Effect } from "effect"
import type { RunNotFound } from "../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { endedStatuses, openStatuses, type RunStatus } from "../../core/base/status.ts"
import {
  applyToSelected,
  describeChanged,
  type SelectedRun,
  type SkippedRun,
  selectRun
} from "../../durable/client/bulkOperations.ts"
import type { Client } from "../../durable/client/Client.ts"
import { deleteRuns, describeRemoved, findKeptRuns } from "../../durable/client/deleteRuns.ts"
import { type RunHeader, toHeader } from "../../durable/client/descendants.ts"
import { hasEndableDelay, statusesWithDelays } from "../../durable/client/endableDelays.ts"
import * as operations from "../../durable/client/operations.ts"
import { retryNow } from "../../durable/client/retryNow.ts"
import type { RunNotReady } from "../../durable/journal/durableErrors.ts"
import type { Journal, LoadedRun } from "../../durable/journal/Journal.ts"
import type { JournalEffect } from "../../durable/records/declareRecord.ts"
import { findRunsWithSteps } from "../../durable/worker/maintenance/runsWithSteps.ts"
import { html } from "./html.ts"

/** One journal, and the client of each workflow that the dashboard has in it. */
export interface JournalClients {
  readonly journal: Journal
  readonly clients: ReadonlyMap<string, Client>
}

export interface BulkResult {
  readonly skipped: ReadonlyArray<SkippedRun>
  /** The children and forks of deleted runs. */
  readonly leftBehind?: ReadonlyArray<SkippedRun>
  /** How many children were deleted without having been selected. */
  readonly childCount?: number
}

export interface BulkAction {
  /** Names the action for "all", or for a number of runs. */
  readonly label: (runs: string) => string
  readonly explanation: string
  readonly statuses: ReadonlyArray<RunStatus>
  /** Set if a run's status does not show whether the action concerns it. */
  readonly appliesTo?: (run: LoadedRun, now: number) => boolean
  /** Finds the runs that the action would refuse. They lack their data. */
  readonly findRefused?: (
    from: JournalClients,
    runs: ReadonlyArray<LoadedRun>
  ) => JournalEffect<ReadonlyArray<SkippedRun>>
  readonly apply: (
    to: JournalClients,
    runs: ReadonlyArray<SelectedRun>,
    form: URLSearchParams
  ) => JournalEffect<BulkResult>
  readonly describe: (changedCount: number, totalCount: number) => string
}

type Operation = (client: Client, run: LoadedRun) => Effect.Effect<void, JournalUnavailable | RunNotFound | RunNotReady>

/** Takes one workflow after the other. Otherwise a parent's retry would race with that of its child. */
const applyToEach = (
  { clients, journal }: JournalClients,
  statuses: ReadonlyArray<RunStatus>,
  runs: ReadonlyArray<SelectedRun>,
  operation: Operation
): JournalEffect<ReadonlyArray<SkippedRun>> =>
  Effect.forEach(new Set(runs.map(({ workflow }) => workflow)), (name) => {
    const own = runs.filter(({ workflow }) => workflow === name)
    return applyToSelected(journal, statuses, own, (run) => operation(clients.get(name)!, run))
  }).pipe(Effect.map((skipped) => skipped.flat()))

const changing = (
  statuses: ReadonlyArray<RunStatus>,
  operation: Operation
): Pick<BulkAction, "statuses" | "apply" | "describe"> => ({
  statuses,
  apply: (to, runs) => Effect.bindTo(applyToEach(to, statuses, runs, operation), "skipped"),
  describe: describeChanged
})

export const descendantsField = html`<p><label><input type="checkbox" name="descendants" value="true"> Also delete finished child runs</label></p>`

export const bulkActions = {
  retry: {
    ...changing(["blocked"], (client, { id }) => operations.retry(client, id)),
    label: (runs) => `Retry ${runs}`,
    explanation:
      "Each run continues in its current state, under the same idempotency keys, as do its blocked children. No completed work is repeated.",
    findRefused: (from, runs) => {
      const parents = runs.filter(({ parts }) => parts.some(({ kind }) => kind === "run"))
      return applyToEach(
        from,
        ["blocked"],
        parents.map((run) => selectRun(["blocked"], run)),
        (client, { id }) => operations.findRunsToRetry(client, id, {})
      )
    }
  },
  now: {
    ...changing(statusesWithDelays, (client, { id }) => retryNow(client, id)),
    label: (runs) => (runs === "all" ? "Retry now" : `Retry ${runs} now`),
    explanation:
      "These runs wait for their next attempt. Each makes it now, under the same idempotency key, as far as concurrency and rate limits allow. It counts as one of the run's attempts.",
    appliesTo: hasEndableDelay
  },
  undo: {
    ...changing(["failed"], (client, { id }) => operations.undoAgain(client, id)),
    label: (runs) => `Retry the compensations of ${runs}`,
    explanation: "Each run tries again to undo the steps that are still in effect, under the same idempotency keys.",
    findRefused: ({ journal }, runs) =>
      Effect.map(findRunsWithSteps(journal, runs), (withSteps) =>
        runs.flatMap(({ id, key, workflow }) =>
          withSteps.has(key) ? [] : { workflow, id, why: "it has no steps to undo" }
        )
      )
  },
  pause: {
    ...changing(operations.pausableStatuses, operations.pause),
    label: (runs) => `Pause ${runs}`,
    explanation:
      "Each run pauses as soon as its current step ends or waits. A blocked run pauses once it continues. Children are not paused."
  },
  resume: {
    ...changing(["paused"], (client, { id }) => operations.resume(client, id)),
    label: (runs) => `Resume ${runs}`,
    explanation: "Each run continues where it was paused."
  },
  cancel: {
    ...changing(openStatuses, (client, { id }) => operations.command(client, id, "cancel")),
    label: (runs) => `Cancel ${runs}`,
    explanation:
      "Each run ends and undoes its completed steps, even if its state or status changes before you confirm. Its children are cancelled too.",
    appliesTo: ({ status }) => status !== "undoing"
  },
  delete: {
    label: (runs) => `Delete ${runs}`,
    explanation:
      "The runs are deleted permanently. A run is kept if it has steps to undo, counts towards a rate limit, or has a parent that remains.",
    statuses: endedStatuses,
    findRefused: ({ journal }, runs) => findKeptRuns(journal, runs),
    apply: Effect.fnUntraced(function* ({ journal }, runs, form) {
      const ended: Array<RunHeader> = []
      const changed = yield* applyToSelected(journal, endedStatuses, runs, (run) =>
        Effect.sync(() => void ended.push(toHeader(run)))
      )
      const descendantsEndedBefore = form.has("descendants") ? (yield* Clock.currentTimeMillis) + 1 : undefined
      const { deleted, kept, leftBehind } = yield* deleteRuns(journal, ended, { descendantsEndedBefore })
      yield* journal.eraseDeleted
      return { skipped: [...changed, ...kept], leftBehind, childCount: deleted.length + kept.length - ended.length }
    }),
    describe: (changedCount, totalCount) =>
      `${describeRemoved(changedCount, totalCount)}${changedCount < totalCount ? ", or as listed here" : ""}`
  }
} satisfies Record<string, BulkAction>

/** The query parameter and form field that names an action. */
export const actionParameter = "do"

export const findBulkAction = (name: string | null): BulkAction | undefined =>
  Object.entries<BulkAction>(bulkActions).find(([known]) => known === name)?.[1]

export const concerns = ({ appliesTo, statuses }: BulkAction, run: LoadedRun, now: number): boolean =>
  statuses.includes(run.status) && (appliesTo?.(run, now) ?? true)
