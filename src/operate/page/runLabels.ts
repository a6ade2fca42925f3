/** Texts and signs for runs. */
import { String } from "effect"
import { isEnded, type RunStatus } from "../../core/base/status.ts"
import type { AnyDefinition } from "../../core/types/Table.ts"
import type { Run } from "../../durable/client/DurableRun.ts"
import { type Content, type Html, html, short } from "./html.ts"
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

/** Draws "Waiting for Approval in Approve", or "Done at Shipped". `place` is the drawn name of the state or exit. */
export const statusAt = (workflow: Shown, run: Run<AnyDefinition>, place: Content): Html => {
  const awaited = run.callee === undefined ? awaitedBy(workflow, run).join(" or ") : "a child workflow"
  const isAwaiting = run.status === "waiting" && awaited !== ""
  return html`${statusOf(run.status)}${isAwaiting && ` for ${awaited}`} ${isEnded(run.status) ? "at" : "in"} ${place}`
}

/** Says what else delays a run that has no error. */
export const delayOf = ({ attempt, queuedFor, stalled }: Run<AnyDefinition>): string | undefined => {
  if (stalled !== undefined) return short(stalled)
  if (queuedFor !== undefined) return `waiting for ${queuedFor}`
  return attempt > 1 ? `attempt ${attempt}` : undefined
}

/** A browser would hide the spaces that tell `"acme "` from `"acme"`, so such a value is shown in quotes. */
export const tagText = (value: unknown): string => {
  const text = `${value}`
  return short(text === text.trim() ? text : JSON.stringify(text))
}

export const tagsOf = ({ tags }: Run<AnyDefinition>): Html | undefined => {
  const all = Object.entries(tags)
  if (all.length === 0) return undefined
  return html`<span class="tags">${all.map(
    ([name, value]) => html`<span class="tag"><b>${name}</b> ${tagText(value)}</span>`
  )}</span>`
}

const numbers = new Intl.NumberFormat("en")

/** Returns a text for a count that stopped at `most`. */
export const countOf = (count: number, most: number): string =>
  count < most ? numbers.format(count) : `${numbers.format(most)}+`
