/**
 * Shows what a run has undone, and what is still in effect. An operator decides by this whether to refund a customer, so
 * it shows only what the journal has recorded.
 */
import { isEnded } from "../../core/base/status.ts"
import type { StepWork, UndoRecord } from "../../core/types/UndoRecord.ts"
import {
  describeEffect,
  describeUndoResult,
  nameWork,
  undosUnknownMessage
} from "../../durable/client/describeUndos.ts"
import type { UndoState } from "../../durable/client/history.ts"
import type { StoredUndo, UndoableWork } from "../../durable/encoding/undoRecords.ts"
import type { LoadedRun } from "../../durable/journal/Journal.ts"
import { readLastFinalVisit } from "../../durable/records/entries.ts"
import { tally } from "../../observe/history/labels.ts"
import { drawTimestamp } from "./formatTime.ts"
import { type Content, type Html, html, truncate } from "./html.ts"
import { linkToRun, type Site } from "./Site.ts"

const maxListedWork = 100

/** Each result reuses the CSS class of the most similar run status. */
const statusClasses = { done: "undone", resolved: "undone", failed: "failed", skipped: "blocked" } as const

/** The outer `div` is rendered even if there is nothing to show, so that a live update can fill it later. */
export const drawUndos = (site: Site, run: LoadedRun, state: UndoState, hasUnknownUndos: boolean): Html => {
  const { inEffect, undos } = state
  const isShown =
    inEffect.length + undos.length > 0 || hasUnknownUndos || (isEnded(run.status) && run.status !== "done")
  const finalSeq = readLastFinalVisit(run)
  return html`<div id="undos" data-live>${
    isShown &&
    html`<section class="card" aria-labelledby="undos-title"><h2 id="undos-title">Undos</h2>
${drawOutcome(run, state, hasUnknownUndos)}
${hasUnknownUndos && html`<p class="warning">${undosUnknownMessage} in this run.</p>`}
${inEffect.length > 0 && html`<ul id="in-effect">${inEffect.slice(0, maxListedWork).map((work) => drawEffect(site, work))}${drawOmitted(inEffect)}</ul>`}
${undos.length > 0 && drawRecords(site, undos)}
<p class="soft">Work without an undo is not listed, and stays in effect.${finalSeq > 0 && ` So does all work before step ${finalSeq}, which is final.`}</p></section>`
  }</div>`
}

/** Sums up the rollback of a run that has ended without success. */
const drawOutcome = ({ status }: LoadedRun, { inEffect, undos }: UndoState, hasUnknownUndos: boolean): Content => {
  if (!isEnded(status) || status === "done") return false
  const drawSummary = (text: string, isWarning: boolean) =>
    html`<p id="rollback"${isWarning && html` class="warning"`}><b>${text}</b></p>`
  if (inEffect.length > 0) return drawSummary("The run has ended with work that has not been undone.", true)
  if (undos.some(({ record }) => record.result === "skipped"))
    return drawSummary("The rollback has ended, but a child keeps some of its work.", true)
  if (undos.length > 0) return drawSummary("The rollback is complete.", false)
  return !hasUnknownUndos && drawSummary("Nothing was undone.", false)
}

const drawEffect = (site: Site, { seq, state, work }: UndoableWork): Html =>
  html`<li>${drawName(site, seq, state, work)} <span class="status waiting">${describeEffect(work)}</span></li>`

const drawRecords = (site: Site, undos: ReadonlyArray<StoredUndo>): Html => {
  // A failure stays on record after a retry has succeeded, but only the latest result of each step counts.
  const failedFirst = undos.toSorted(
    (a, b) => Number(b.record.result === "failed") - Number(a.record.result === "failed")
  )
  const latest = new Set(new Map(failedFirst.map((undo) => [`${undo.seq}/${undo.n}`, undo])).values())
  const rank = (undo: StoredUndo) => (!latest.has(undo) ? 2 : Number(undo.record.result === "done"))
  // A long list is cut, so it begins with the undos that need attention.
  const ordered = undos.length > maxListedWork ? undos.toSorted((a, b) => rank(a) - rank(b)) : undos
  const counts = [...tally([...latest].map(({ record }) => describeUndoResult(record)))].map(
    ([label, n]) => `${n} ${label}`
  )
  return html`${undos.length > maxListedWork && html`<p>${counts.join(", ")}</p>`}
<ul id="undone">${ordered.slice(0, maxListedWork).map(({ record, seq, state }) => html`<li>${drawName(site, seq, state, record)} ${drawResult(record)}</li>`)}${drawOmitted(undos)}</ul>`
}

const drawResult = (record: UndoRecord): Html => {
  const { at, error, note, result, unfinished } = record
  return html`<span class="status ${statusClasses[result]}">${describeUndoResult(record)}</span> <span class="soft">${drawTimestamp(at)}${unfinished && ", without a result of the work"}</span>${
    error !== undefined && html` <p class="error">${error}</p>`
  }${note !== undefined && html` <p>${note}</p>`}`
}

const drawName = (site: Site, seq: number, state: string, work: StepWork): Html => {
  const { child } = work
  const childName =
    child &&
    (site.workflows.has(child.workflow) ? linkToRun(site, child.workflow, child.id, child.workflow) : child.workflow)
  return html`<span class="soft">Step ${seq}</span> <b>${truncate(nameWork(state, work))}</b>${childName && html` (${childName})`}`
}

const drawOmitted = ({ length }: ReadonlyArray<unknown>): Content =>
  length > maxListedWork &&
  html`<li class="soft">and ${length - maxListedWork} more, which <code>sluice runs show</code> lists</li>`

/** Draws the list of steps in a confirmation. */
export const drawSteps = (steps: ReadonlyArray<UndoableWork>): Html =>
  html`<ul>${steps
    .slice(0, maxListedWork)
    .map(
      ({ state, work }) => html`<li>${truncate(nameWork(state, work))}${work.unfinished && " (unfinished)"}</li>`
    )}${drawOmitted(steps)}</ul>`
