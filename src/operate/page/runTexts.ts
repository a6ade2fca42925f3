/** Texts and signs for runs. */
import { String } from "effect"
import type { RunStatus } from "../../core/base/status.ts"
import type { AnyDefinition } from "../../core/types/Table.ts"
import type { Run } from "../../durable/client/DurableRun.ts"
import { type Html, html, short } from "./html.ts"
import type { Shown } from "./Site.ts"

/** Draws a status: a word with a shape and a colour. */
export const statusOf = (status: RunStatus): Html =>
  html`<span class="status ${status}">${String.capitalize(status)}</span>`

/** Returns the state or exit of a run, even if its definition cannot read the payload. */
export const placeOf = (
  run: Pick<Run<AnyDefinition>, "state"> & { readonly stored?: { readonly state: string } }
): string => run.state ?? run.stored?.state ?? ""

/** Returns the reason why a run is undone, has failed or is blocked. For a cancelled run, the status is enough. */
export const reasonOf = ({ reason, status }: Run<AnyDefinition>): string | undefined =>
  status === "cancelled" ? undefined : reason

/** Returns the signals that a run needs to continue. The run may receive other signals, too. */
export const awaitedBy = ({ picture }: Shown, run: Run<AnyDefinition>): ReadonlyArray<string> => {
  const { callee, status, waitsFor } = run
  if (status !== "waiting" || callee !== undefined) return []
  const work = picture.graph.places.find(({ name }) => name === placeOf(run))?.work
  if (work === undefined) return waitsFor
  const signals = [...(work.signals ?? []), ...Object.values(work.branchSignals ?? {})]
  return waitsFor.filter((signal) => signals.includes(signal))
}

/** Returns a text for what a run waits for, or for the reason of its status. */
export const whyOf = (workflow: Shown, run: Run<AnyDefinition>): string | undefined => {
  const { attempt, callee, queuedFor, stalled } = run
  const awaited = awaitedBy(workflow, run)
  const why = reasonOf(run) ?? stalled
  if (why !== undefined) return short(why)
  if (queuedFor !== undefined) return `for ${queuedFor}`
  if (awaited.length > 0) return `for ${awaited.join(" or ")}`
  if (callee !== undefined) return "for a child workflow"
  return attempt > 1 ? `attempt ${attempt}` : undefined
}

export const tagsOf = ({ tags }: Run<AnyDefinition>): Html | undefined => {
  const all = Object.entries(tags)
  if (all.length === 0) return undefined
  return html`<span class="tags">${all.map(
    ([name, value]) => html`<span class="tag"><b>${name}</b> ${short(`${value}`)}</span>`
  )}</span>`
}

const numbers = new Intl.NumberFormat("en")

/** Returns a text for a count that stopped at `most`. */
export const countOf = (count: number, most: number): string =>
  count < most ? numbers.format(count) : `${numbers.format(most)}+`
