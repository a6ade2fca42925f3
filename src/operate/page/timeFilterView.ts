/** The dashboard's fields for filtering by time, and the line that says how they were understood. */
import { Result } from "effect"
import { hasTimeRange, readTimeRange } from "./filter.ts"
import { type Html, html, verbatim } from "./html.ts"
import { describeTimeRange } from "./timeRange.ts"

export const drawTimeFields = (query: URLSearchParams): Html => {
  const field = (label: string, name: string, example: string): Html =>
    html`<label class="time"><span>${label} (UTC)</span><input type="search" name="${name}" placeholder="${example}" value="${verbatim(query.get(name) ?? "")}"></label>`
  return html`${field("Since", "since", "2h")}${field("Until", "until", "YYYY-MM-DD")}`
}

export const drawTimeRange = (query: URLSearchParams, now: number): Html | false =>
  hasTimeRange(query) &&
  Result.match(readTimeRange(query, now), {
    onFailure: (problem) => html`<p class="card notice" role="alert">${problem}.</p>`,
    onSuccess: (range) => html`<p class="soft" id="times" data-live>${describeTimeRange(range)}.</p>`
  })
