/** Small labels that describe a run in the dashboard: its status, delays and tags. */
import { Cause, String } from "effect"
import { count } from "../../core/base/displayText.ts"
import { formatCauseLine } from "../../core/base/formatErrorLine.ts"
import { isEnded, type RunStatus } from "../../core/base/status.ts"
import type { AnyDefinition } from "../../core/types/Table.ts"
import type { Run } from "../../durable/client/DurableRun.ts"
import { undoneByParentMessage } from "../../durable/client/describeUndos.ts"
import { describePendingRetry } from "../../durable/client/pendingRetry.ts"
import type { LoadedRun } from "../../durable/journal/Journal.ts"
import { type Content, type Html, html, truncate } from "./html.ts"
import type { DashboardWorkflow } from "./Site.ts"

export const labeledFields = [
  "attempt",
  "callee",
  "id",
  "queuedFor",
  "reason",
  "retrying",
  "seq",
  "since",
  "stalled",
  "startedAt",
  "state",
  "status",
  "tags",
  "waitsFor",
  "wakeAt"
] as const

/** What the labels and the list show of a run. */
export type LabeledRun = Pick<Run<AnyDefinition>, (typeof labeledFields)[number]>

export const drawStatusBadge = (status: RunStatus): Html =>
  html`<span class="status ${status}">${String.capitalize(status)}</span>`

/** Returns the name of the run's state or exit, even if its payload cannot be decoded. */
export const placeNameOf = (
  run: Pick<Run<AnyDefinition>, "state"> & { readonly stored?: { readonly state: string } }
): string => run.state ?? run.stored?.state ?? ""

const interruptionLine = formatCauseLine(Cause.interrupt())

/** Returns the error to display for a run. A cancellation is none, whichever status its rollback has given the run. */
export const displayedReason = ({ reason, status }: LabeledRun): string | undefined =>
  status === "cancelled" || reason === interruptionLine || reason === undoneByParentMessage ? undefined : reason

/** Returns only the signals that the run needs in order to continue, not those that it merely accepts. */
export const awaitedSignals = ({ drawable }: DashboardWorkflow, run: LabeledRun): ReadonlyArray<string> => {
  const { callee, status, waitsFor } = run
  if (status !== "waiting" || callee !== undefined) return []
  const work = drawable.graph.places.find(({ name }) => name === placeNameOf(run))?.work
  if (work === undefined) return waitsFor
  const signals = [...(work.signals ?? []), ...Object.values(work.branchSignals ?? {})]
  return waitsFor.filter((signal) => signals.includes(signal))
}

/** Draws a run's status and its state or exit, such as "Waiting for Payment in Checkout" or "Done at Shipped". */
export const drawStatusPhrase = (workflow: DashboardWorkflow, run: LabeledRun, place: Content): Html => {
  const awaited = run.callee === undefined ? awaitedSignals(workflow, run).join(" or ") : "a child workflow"
  const isAwaiting = run.status === "waiting" && awaited !== ""
  return html`${drawStatusBadge(run.status)}${isAwaiting && ` for ${awaited}`} ${isEnded(run.status) ? "at" : "in"} ${place}`
}

/** Explains why a run without an error is delayed: it is stalled, queued or retrying. */
export const describeDelay = ({ attempt, queuedFor, retrying, stalled }: LabeledRun): string | undefined => {
  if (stalled !== undefined) return truncate(stalled)
  if (queuedFor !== undefined) return `waiting for ${queuedFor}`
  if (retrying !== undefined) return describePendingRetry(retrying)
  // Like a pending retry, this counts only the attempts that have ended. Those of a poll have not failed.
  return attempt > 1 ? count(attempt - 1, "earlier attempt") : undefined
}

/** Whether the run's wake time is its timeout, as opposed to a time at which its work continues. */
export const endsOnWaking = ({ deadline, status, wakeAt }: LoadedRun): boolean =>
  wakeAt !== undefined && status !== "undoing" && wakeAt === deadline

/**
 * Quotes values with leading or trailing spaces, because a browser would otherwise show `"acme "` and `"acme"`
 * identically.
 */
export const formatTagValue = (value: unknown): string => {
  const text = `${value}`
  return truncate(text === text.trim() ? text : JSON.stringify(text))
}

export const drawTags = ({ tags }: LabeledRun): Html | undefined => {
  const entries = Object.entries(tags)
  if (entries.length === 0) return undefined
  return html`<span class="tags">${entries.map(
    ([name, value]) =>
      html`<span class="tag" title="${name}: ${formatTagValue(value)}"><b>${name}</b> ${formatTagValue(value)}</span>`
  )}</span>`
}

const numberFormat = new Intl.NumberFormat("en")

/** Formats a count that was capped at `limit`, such as "1,000+". */
export const formatCappedCount = (count: number, limit: number): string =>
  count < limit ? numberFormat.format(count) : `${numberFormat.format(limit)}+`
