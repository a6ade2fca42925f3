/** Converts times to positions on a line of columns. */

import { formatMillis } from "../history/labels.ts"
import type { Row, Span, SpanKind, Timeline } from "./Lane.ts"

/** Scale of a line, which converts times to columns. */
export interface Scale {
  readonly columns: number
  /** Returns the position of a moment, in columns and fractions of a column. */
  readonly position: (time: number) => number
}

/** Returns the scale of a timeline for a number of columns. Times that are drawn short take at most three quarters of the columns. */
export const makeScale = ({ cuts, end, start }: Timeline, columns: number): Scale => {
  const cut = cuts.reduce((sum, { end, start }) => sum + end - start, 0)
  const kept = cut === 0 ? 1 : Math.min(1, (3 * (end - start - cut)) / cut)
  const drawn = (time: number) =>
    cuts.reduce((sum, cut) => sum - (1 - kept) * Math.max(0, Math.min(time, cut.end) - cut.start), time - start)
  const perMilli = end > start ? columns / drawn(end) : 0
  return { columns, position: (time) => Math.max(0, Math.min(columns, drawn(time) * perMilli)) }
}

/** Returns the times in which everything waits. */
export const pausesIn = (
  rows: ReadonlyArray<Row>,
  { end, start }: Pick<Timeline, "start" | "end">
): Timeline["cuts"] => {
  const work = rows.flatMap(({ lane }) => lane.spans.filter(({ kind }) => kind !== "waited"))
  const pauses: Array<Timeline["cuts"][number]> = []
  let done = start
  for (const span of [...work.sort((a, b) => a.start - b.start), { start: end, end }]) {
    if (span.start > done) pauses.push({ start: done, end: span.start })
    done = Math.max(done, span.end)
  }
  // If there is only waiting, it may take the whole line.
  return work.some(({ end, start }) => end > start) ? pauses : []
}

/** Adjacent columns that show the same span. */
export interface Bar {
  readonly span: Span
  readonly from: number
  /** First column after the bar. */
  readonly to: number
}

/** Rank of spans. If several spans meet in one column, the one with the highest rank is shown. */
const rank: Readonly<Record<SpanKind, number>> = { failed: 2, interrupted: 1, undone: 1, ran: 0, waited: 0 }

/**
 * Returns the bars for spans. Each span has at least one column, unless a span of a higher rank is there. If spans have the same rank, the
 * column shows the one with the largest part of it.
 */
export const barsOf = (spans: ReadonlyArray<Span>, { columns, position }: Scale): ReadonlyArray<Bar> => {
  const shown: Array<{ readonly span: Span; readonly share: number } | undefined> = Array.from({ length: columns })
  for (const span of spans) {
    const [start, end] = [position(span.start), position(span.end)]
    const first = Math.min(Math.floor(start), columns - 1)
    const last = Math.max(first, Math.ceil(end) - 1)
    for (let column = first; column <= last; column++) {
      const share = Math.min(end, column + 1) - Math.max(start, column)
      const other = shown[column]
      const more = other === undefined ? 1 : rank[span.kind] - rank[other.span.kind] || share - other.share
      if (more > 0) shown[column] = { span, share }
    }
  }
  const bars: Array<Bar> = []
  shown.forEach((cell, column) => {
    if (cell === undefined) return
    const last = bars.at(-1)
    if (last?.span === cell.span && last.to === column) bars[bars.length - 1] = { ...last, to: column + 1 }
    else bars.push({ span: cell.span, from: column, to: column + 1 })
  })
  return bars
}

/** Label for a moment, with its position. */
export interface TimeLabel {
  readonly column: number
  readonly label: string
}

const second = 1000
const minute = 60 * second
const hour = 60 * minute
const day = 24 * hour

/** Steps of time that are easy to read. */
const steps = [
  ...[1, 2, 5, 10, 15, 30].map((n) => n * second),
  ...[1, 2, 5, 10, 15, 30].map((n) => n * minute),
  ...[1, 2, 3, 6, 12].map((n) => n * hour)
]

/** Returns a step of time that is easy to read, and at least as long as `millis`. */
const roundStep = (millis: number): number => {
  const step = millis > second / 2 ? steps.find((step) => step >= millis) : undefined
  if (step !== undefined) return step
  const unit = millis > second / 2 ? day : 1
  const power = 10 ** Math.floor(Math.log10(millis / unit))
  return power * unit * [1, 2, 5, 10].find((n) => n * power * unit >= millis)!
}

/**
 * Returns labels for moments at equal distances, at least `distance` columns apart. Each label is the time since the start. If some times
 * are drawn short, the labels are at the beginnings and ends of these times.
 */
export const ticksOf = (
  { cuts, end, start }: Timeline,
  { columns, position }: Scale,
  distance: number
): ReadonlyArray<TimeLabel> => {
  if (!(end > start)) return [{ column: 0, label: formatMillis(0) }]
  if (cuts.length > 0) {
    const labels: Array<TimeLabel> = []
    for (const time of [start, ...cuts.flatMap(({ end, start }) => [start, end])]) {
      const column = position(time)
      if (column >= (labels.at(-1)?.column ?? -distance) + distance)
        labels.push({ column, label: formatMillis(time - start) })
    }
    return labels
  }
  const step = roundStep(Math.max(0.01, ((end - start) / columns) * distance))
  return Array.from({ length: Math.floor((end - start) / step) + 1 }, (_, index) => ({
    column: position(start + index * step),
    label: formatMillis(index * step)
  }))
}
