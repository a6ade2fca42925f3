/** Renders a timeline as text for a terminal. */

import { toPrintable } from "../../core/base/displayText.ts"
import { formatMillis } from "../history/labels.ts"
import { fitNotes, widthForTimestamp } from "./fitNotes.ts"
import { flattenLanes, type Lane, markLegendLabels, type Row, type SpanKind, spanKinds, type Timeline } from "./Lane.ts"
import { columnsOf, measureText, truncateToWidth } from "./textWidth.ts"
import { layOutBars, makeAxisLabels, makeScale, type Scale } from "./timeScale.ts"

/** `width` is the maximum line length, in terminal columns. */
export const writeText = (timeline: Timeline, width: number): string => {
  const rows = flattenLanes(timeline.lanes).map((row) => makeRow(row, Math.floor(width * 0.15)))
  if (rows.length === 0) return "no events"
  const label = widest(rows, "label", Math.floor(width * 0.3))
  const duration = widest(rows, "duration", width)
  const shared = width - label - duration - 3 * gap.length
  const notes = rows.reduce(
    (columns, row) =>
      Math.max(columns, Math.min(widthForTimestamp(row.notes, columnsOf), shared - Math.ceil(width * 0.2))),
    widest(rows, "notes", Math.floor(width * 0.28))
  )
  const scale = makeScale(timeline, shared - notes)
  return [
    " ".repeat(label) + gap + drawTicks(timeline, scale),
    ...rows.map((row) =>
      [
        truncateOrPad(row.label, label),
        drawBar(row.lane, scale),
        row.duration.padStart(duration),
        fitNotes(row.notes, notes, columnsOf)
      ]
        .join(gap)
        .trimEnd()
    ),
    ...drawLegend(rows, width)
  ].join("\n")
}

const gap = "  "

/** The text columns of one row, without its bar. */
interface Line {
  readonly lane: Lane
  readonly label: string
  readonly duration: string
  readonly notes: string
}

const makeRow = ({ depth, lane }: Row, maxIndent: number): Line => ({
  lane,
  label: " ".repeat(Math.min(2 * depth, maxIndent)) + sanitize(lane.label),
  duration: `${lane.isOpen ? `${openEndMark} ` : ""}${formatMillis(lane.duration)}`,
  notes: sanitize(lane.notes.join(", "))
})

/** Removes control and bidirectional characters, which could move text out of its column. */
const sanitize = (text: string): string => toPrintable(text).replace(/\p{Bidi_Control}/gu, " ")

const truncateOrPad = (text: string, columns: number): string => {
  const shown = truncateToWidth(text, columns, columnsOf)
  return shown + " ".repeat(columns - measureText(shown, columnsOf))
}

const widest = (lines: ReadonlyArray<Line>, field: "label" | "duration" | "notes", limit: number): number =>
  lines.reduce((maxWidth, line) => Math.min(limit, Math.max(maxWidth, measureText(line[field], columnsOf))), 0)

const spanCharacters = {
  ran: "█",
  waited: "░",
  failed: "x",
  interrupted: "/",
  undone: "<"
} as const satisfies Record<SpanKind, string>

const openEndMark = ">"
const signalMark = "!"

const drawBar = ({ isOpen, marks, spans }: Lane, scale: Scale): string => {
  const { columns, position } = scale
  const cells = Array.from({ length: columns }, () => " ")
  const bars = layOutBars(spans, scale)
  for (const { from, span, to } of bars) cells.fill(spanCharacters[span.kind], from, to)
  if (isOpen) cells[bars.reduce((last, { to }) => Math.max(last, to), 1) - 1] = openEndMark
  for (const { time } of marks) cells[Math.min(columns - 1, Math.floor(position(time)))] = signalMark
  return cells.join("")
}

/** Time labels start at least this many columns apart, which is more than any label's length. */
const labelSpacing = 11

const drawTicks = (timeline: Timeline, scale: Scale): string => {
  let line = ""
  for (const { column, label } of makeAxisLabels(timeline, scale, labelSpacing)) {
    const start = Math.floor(column)
    if (start + label.length <= scale.columns) line = line.padEnd(start) + label
  }
  return line
}

const drawLegend = (lines: ReadonlyArray<Line>, width: number): ReadonlyArray<string> => {
  const lanes = lines.map(({ lane }) => lane)
  const kinds = new Set(lanes.flatMap(({ spans }) => spans.map(({ kind }) => kind)))
  const words = [
    ...spanKinds.filter((kind) => kinds.has(kind)).map((kind) => `${spanCharacters[kind]} ${kind}`),
    ...(lanes.some(({ isOpen }) => isOpen) ? [`${openEndMark} in progress`] : []),
    ...markLegendLabels(lanes).map((word) => `${signalMark} ${word}`)
  ]
  const shown = [""]
  for (const word of words) {
    const last = shown.at(-1)!
    const longer = last === "" ? word : last + gap + word
    if (longer.length <= width) shown[shown.length - 1] = longer
    else shown.push(word)
  }
  return shown
}
