/** Timeline as text for a terminal. */

import { toPrintable } from "../../core/base/displayText.ts"
import { formatMillis } from "../history/labels.ts"
import { type Lane, type Row, rowsOf, type SpanKind, spanKinds, type Timeline, wordsOfMarks } from "./Lane.ts"
import { columnsOf, cut, roomOf } from "./textWidth.ts"
import { barsOf, makeScale, type Scale, ticksOf } from "./timeScale.ts"

/** Writes a timeline as text. `width` is the largest number of columns in a line. */
export const writeText = (timeline: Timeline, width: number): string => {
  const rows = rowsOf(timeline.lanes).map((row) => makeRow(row, Math.floor(width * 0.15)))
  if (rows.length === 0) return "no events"
  const label = widest(rows, "label", Math.floor(width * 0.3))
  const duration = widest(rows, "duration", width)
  const notes = widest(rows, "notes", Math.floor(width * 0.28))
  const scale = makeScale(timeline, width - label - duration - notes - 3 * gap.length)
  return [
    " ".repeat(label) + gap + drawTicks(timeline, scale),
    ...rows.map((row) =>
      [
        inCell(row.label, label),
        drawBar(row.lane, scale),
        row.duration.padStart(duration),
        cut(row.notes, notes, columnsOf)
      ]
        .join(gap)
        .trimEnd()
    ),
    ...drawLegend(rows, width)
  ].join("\n")
}

const gap = "  "

/** Texts of a line, without its bar. */
interface Line {
  readonly lane: Lane
  readonly label: string
  readonly duration: string
  readonly notes: string
}

const makeRow = ({ depth, lane }: Row, deepest: number): Line => ({
  lane,
  label: " ".repeat(Math.min(2 * depth, deepest)) + plain(lane.label),
  duration: `${lane.isOpen ? `${open} ` : ""}${formatMillis(lane.duration)}`,
  notes: plain(lane.notes.join(", "))
})

/** Returns a text without direction characters, so that it stays in its column. */
const plain = (text: string): string => toPrintable(text).replace(/\p{Bidi_Control}/gu, " ")

/** Fits a text into a cell: cuts it off, or adds spaces. */
const inCell = (text: string, columns: number): string => {
  const shown = cut(text, columns, columnsOf)
  return shown + " ".repeat(columns - roomOf(shown, columnsOf))
}

const widest = (lines: ReadonlyArray<Line>, cell: "label" | "duration" | "notes", limit: number): number =>
  lines.reduce((most, line) => Math.min(limit, Math.max(most, roomOf(line[cell], columnsOf))), 0)

/** Characters for the kinds of spans. */
const characters = {
  ran: "█",
  waited: "░",
  failed: "x",
  interrupted: "/",
  undone: "<"
} as const satisfies Record<SpanKind, string>

const open = ">"
const signalMark = "!"

const drawBar = ({ isOpen, marks, spans }: Lane, scale: Scale): string => {
  const { columns, position } = scale
  const cells = Array.from({ length: columns }, () => " ")
  const bars = barsOf(spans, scale)
  for (const { from, span, to } of bars) cells.fill(characters[span.kind], from, to)
  if (isOpen) cells[bars.reduce((last, { to }) => Math.max(last, to), 1) - 1] = open
  for (const { time } of marks) cells[Math.min(columns - 1, Math.floor(position(time)))] = signalMark
  return cells.join("")
}

/** Distance between the beginnings of two time labels, in columns. The labels are shorter. */
const distance = 11

const drawTicks = (timeline: Timeline, scale: Scale): string => {
  let line = ""
  for (const { column, label } of ticksOf(timeline, scale, distance)) {
    const start = Math.floor(column)
    if (start + label.length <= scale.columns) line = line.padEnd(start) + label
  }
  return line
}

const drawLegend = (lines: ReadonlyArray<Line>, width: number): ReadonlyArray<string> => {
  const lanes = lines.map(({ lane }) => lane)
  const kinds = new Set(lanes.flatMap(({ spans }) => spans.map(({ kind }) => kind)))
  const words = [
    ...spanKinds.filter((kind) => kinds.has(kind)).map((kind) => `${characters[kind]} ${kind}`),
    ...(lanes.some(({ isOpen }) => isOpen) ? [`${open} in progress`] : []),
    ...wordsOfMarks(lanes).map((word) => `${signalMark} ${word}`)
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
