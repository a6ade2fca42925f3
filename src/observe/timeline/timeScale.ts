/** Maps times to the columns of a timeline, and lays out its bars and axis labels. */

import { formatMillis } from "../history/labels.ts"
import type { Row, Span, SpanKind, Timeline } from "./Lane.ts"

export interface Scale {
  readonly columns: number
  /** Returns the fractional column at which a time is drawn. */
  readonly position: (time: number) => number
}

/** Compresses the idle periods in `cuts`. Together, they take up at most three quarters of the columns. */
export const makeScale = ({ cuts, end, start }: Timeline, columns: number): Scale => {
  const idleMillis = cuts.reduce((sum, { end, start }) => sum + end - start, 0)
  const idleScale = idleMillis === 0 ? 1 : Math.min(1, (3 * (end - start - idleMillis)) / idleMillis)
  const compressedMillis = (time: number) =>
    cuts.reduce((sum, cut) => sum - (1 - idleScale) * Math.max(0, Math.min(time, cut.end) - cut.start), time - start)
  const perMilli = end > start ? columns / compressedMillis(end) : 0
  return { columns, position: (time) => Math.max(0, Math.min(columns, compressedMillis(time) * perMilli)) }
}

/** Returns the periods in which every lane is waiting. */
export const findIdlePeriods = (
  rows: ReadonlyArray<Row>,
  { end, start }: Pick<Timeline, "start" | "end">
): Timeline["cuts"] => {
  const work = rows.flatMap(({ lane }) => lane.spans.filter(({ kind }) => kind !== "waited"))
  const pauses: Array<Timeline["cuts"][number]> = []
  let busyUntil = start
  for (const span of [...work.sort((a, b) => a.start - b.start), { start: end, end }]) {
    if (span.start > busyUntil) pauses.push({ start: busyUntil, end: span.start })
    busyUntil = Math.max(busyUntil, span.end)
  }
  // If the timeline contains nothing but waiting, there is no reason to compress it.
  return work.some(({ end, start }) => end > start) ? pauses : []
}

/** One bar of the drawing: a range of adjacent columns that all show the same period of work or waiting. */
export interface Bar {
  readonly span: Span
  readonly from: number
  /** First column after the bar. */
  readonly to: number
}

/** If several spans fall in one column, the one with the highest rank is shown. */
const rank: Readonly<Record<SpanKind, number>> = { failed: 2, interrupted: 1, undone: 1, ran: 0, waited: 0 }

/**
 * Converts periods of work or waiting (spans) into bars. Even a very short span takes up a column. If several spans
 * fall in one column, the highest `rank` wins. In a tie, the span that covers more of the column wins.
 */
export const layOutBars = (spans: ReadonlyArray<Span>, { columns, position }: Scale): ReadonlyArray<Bar> => {
  const shown: Array<{ readonly span: Span; readonly share: number } | undefined> = Array.from({ length: columns })
  for (const span of spans) {
    const [start, end] = [position(span.start), position(span.end)]
    const first = Math.min(Math.floor(start), columns - 1)
    const last = Math.max(first, Math.ceil(end) - 1)
    for (let column = first; column <= last; column++) {
      const share = Math.min(end, column + 1) - Math.max(start, column)
      const occupant = shown[column]
      const advantage =
        occupant === undefined ? 1 : rank[span.kind] - rank[occupant.span.kind] || share - occupant.share
      if (advantage > 0) shown[column] = { span, share }
    }
  }
  const bars: Array<Bar> = []
  shown.forEach((occupant, column) => {
    if (occupant === undefined) return
    const last = bars.at(-1)
    if (last?.span === occupant.span && last.to === column) bars[bars.length - 1] = { ...last, to: column + 1 }
    else bars.push({ span: occupant.span, from: column, to: column + 1 })
  })
  return bars
}

export interface TimeLabel {
  readonly column: number
  readonly label: string
}

const second = 1000
const minute = 60 * second
const hour = 60 * minute
const day = 24 * hour

/** The easy-to-read intervals that may separate axis labels. */
const steps = [
  ...[1, 2, 5, 10, 15, 30].map((n) => n * second),
  ...[1, 2, 5, 10, 15, 30].map((n) => n * minute),
  ...[1, 2, 3, 6, 12].map((n) => n * hour)
]

/** Rounds `millis` up to an easy-to-read interval, such as 5 seconds or 2 hours. */
const roundStep = (millis: number): number => {
  const step = millis > second / 2 ? steps.find((step) => step >= millis) : undefined
  if (step !== undefined) return step
  const unit = millis > second / 2 ? day : 1
  const power = 10 ** Math.floor(Math.log10(millis / unit))
  return power * unit * [1, 2, 5, 10].find((n) => n * power * unit >= millis)!
}

/**
 * Returns evenly spaced axis labels, at least `distance` columns apart, that show the time since the start. If idle
 * periods are compressed, the labels mark the start and end of each idle period instead.
 */
export const makeAxisLabels = (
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
