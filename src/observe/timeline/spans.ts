/** Divides a step's time into the spans of its timeline bar, such as running, waiting and failed. */
import type { Period, RecordedAttempt, RecordedVisit, RecordedWait } from "../history/History.ts"
import type { Span, SpanKind } from "./Lane.ts"

/** Where unfinished spans end in a timeline. */
export interface OpenEnd {
  /** The latest time in the history, used to compute durations. */
  readonly known: number
  /** Slightly later than `known`. Bars that are still in progress extend to this time. */
  readonly drawn: number
}

export const spanKindOf = ({ ending }: Period): SpanKind =>
  ending === "failed" || ending === "interrupted" ? ending : "ran"

/** Returns the spans of one step: its attempts, the time between and after them, and its waits. */
export const spansOfVisit = (visit: RecordedVisit, now: OpenEnd): ReadonlyArray<Span> =>
  withWaits(workSpans(visit, now), visit.waits, now)

export const spansOfAttempt = (
  attempt: RecordedAttempt,
  { waits }: RecordedVisit,
  now: OpenEnd
): ReadonlyArray<Span> => {
  const { start } = attempt
  const end = attempt.end ?? now.drawn
  const within = waits.filter((wait) => wait.start >= start && wait.start < end)
  return withWaits([{ kind: spanKindOf(attempt), start, end }], within, now)
}

const workSpans = (visit: RecordedVisit, now: OpenEnd): ReadonlyArray<Span> => {
  const end = visit.end ?? now.drawn
  if (visit.attempts.length === 0) return [{ kind: spanKindOf(visit), start: visit.start, end }]
  const spans: Array<Span> = []
  let time = visit.start
  for (const attempt of visit.attempts) {
    // Before an attempt starts, a rate limiter or a `catch` handler may be running. So draw that gap as running time.
    if (attempt.start > time) spans.push({ kind: "ran", start: time, end: attempt.start })
    time = Math.max(time, attempt.start, attempt.end ?? end)
    spans.push({ kind: spanKindOf(attempt), start: attempt.start, end: time })
  }
  return time < end ? [...spans, { kind: "ran", start: time, end }] : spans
}

/** Overlays the waits on the spans, splitting spans where necessary. Both lists must be in time order. */
const withWaits = (
  spans: ReadonlyArray<Span>,
  waits: ReadonlyArray<RecordedWait>,
  now: OpenEnd
): ReadonlyArray<Span> => {
  const result: Array<Span> = []
  let next = 0
  for (const { end, kind, start } of spans) {
    let time = start
    for (let wait = waits[next]; wait !== undefined && wait.start < end; wait = waits[++next]) {
      if (wait.start > time) result.push({ kind, start: time, end: wait.start })
      result.push(waitSpan(wait, now))
      time = Math.max(time, wait.end ?? now.drawn)
    }
    // An attempt can fail during a wait. The span after the wait then has zero length. Add that span anyway, to show
    // the failure.
    if (time < end || time === start || kind !== "ran") result.push({ kind, start: Math.min(time, end), end })
  }
  return mergeAdjacent(result.concat(waits.slice(next).map((wait) => waitSpan(wait, now))))
}

const mergeAdjacent = (spans: ReadonlyArray<Span>): ReadonlyArray<Span> => {
  const result: Array<Span> = []
  for (const span of spans) {
    const last = result.at(-1)
    if (last?.kind === span.kind && last.end === span.start) result[result.length - 1] = { ...last, end: span.end }
    else result.push(span)
  }
  return result
}

const waitSpan = ({ end, start }: RecordedWait, now: OpenEnd): Span => ({
  kind: "waited",
  start,
  end: end ?? now.drawn
})
