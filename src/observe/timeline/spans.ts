/** Spans of time in a visit. */
import type { RecordedAttempt, RecordedVisit, RecordedWait, Stretch } from "../history/History.ts"
import type { Span, SpanKind } from "./Lane.ts"

/** End of unfinished spans in a picture. */
export interface Now {
  /** Last known moment. */
  readonly known: number
  /** Slightly later moment, which shows that the span continues. */
  readonly drawn: number
}

/** Returns the kind of a span, which depends on its end. */
export const kindOf = ({ ending }: Stretch): SpanKind =>
  ending === "failed" || ending === "interrupted" ? ending : "ran"

/** Returns the spans of a visit: its attempts, the time between and after them, and its waits. */
export const spansOfVisit = (visit: RecordedVisit, now: Now): ReadonlyArray<Span> =>
  withWaits(workOf(visit, now), visit.waits, now)

/** Returns the spans of an attempt, with the waits within it. */
export const spansOfAttempt = (attempt: RecordedAttempt, { waits }: RecordedVisit, now: Now): ReadonlyArray<Span> => {
  const { start } = attempt
  const end = attempt.end ?? now.drawn
  const within = waits.filter((wait) => wait.start >= start && wait.start < end)
  return withWaits([{ kind: kindOf(attempt), start, end }], within, now)
}

const workOf = (visit: RecordedVisit, now: Now): ReadonlyArray<Span> => {
  const end = visit.end ?? now.drawn
  if (visit.attempts.length === 0) return [{ kind: kindOf(visit), start: visit.start, end }]
  const spans: Array<Span> = []
  let time = visit.start
  for (const attempt of visit.attempts) {
    // A guard may delay an attempt, and a catch may choose a transition after one.
    if (attempt.start > time) spans.push({ kind: "ran", start: time, end: attempt.start })
    time = Math.max(time, attempt.start, attempt.end ?? end)
    spans.push({ kind: kindOf(attempt), start: attempt.start, end: time })
  }
  return time < end ? [...spans, { kind: "ran", start: time, end }] : spans
}

/** Replaces parts of spans by the waits in them. Both lists are in order of time. */
const withWaits = (spans: ReadonlyArray<Span>, waits: ReadonlyArray<RecordedWait>, now: Now): ReadonlyArray<Span> => {
  const all: Array<Span> = []
  let next = 0
  for (const { end, kind, start } of spans) {
    let time = start
    for (let wait = waits[next]; wait !== undefined && wait.start < end; wait = waits[++next]) {
      if (wait.start > time) all.push({ kind, start: time, end: wait.start })
      all.push(waitSpan(wait, now))
      time = Math.max(time, wait.end ?? now.drawn)
    }
    // An attempt that ended during a wait has still failed, so its span is shown.
    if (time < end || time === start || kind !== "ran") all.push({ kind, start: Math.min(time, end), end })
  }
  return joined(all.concat(waits.slice(next).map((wait) => waitSpan(wait, now))))
}

/** Joins adjacent spans of the same kind. */
const joined = (spans: ReadonlyArray<Span>): ReadonlyArray<Span> => {
  const all: Array<Span> = []
  for (const span of spans) {
    const last = all.at(-1)
    if (last?.kind === span.kind && last.end === span.start) all[all.length - 1] = { ...last, end: span.end }
    else all.push(span)
  }
  return all
}

const waitSpan = ({ end, start }: RecordedWait, now: Now): Span => ({ kind: "waited", start, end: end ?? now.drawn })
