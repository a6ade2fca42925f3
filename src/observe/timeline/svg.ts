/** Timeline as SVG. */
import { Array, DateTime, Option } from "effect"
import { toPrintable } from "../../core/base/displayText.ts"
import { formatMillis } from "../history/labels.ts"
import { type Lane, type Row, rowsOf, type SpanKind, spanKinds, type Timeline, wordsOfMarks } from "./Lane.ts"
import { cut, emsOf, roomOf } from "./textWidth.ts"
import { barsOf, makeScale, type Scale, ticksOf } from "./timeScale.ts"

/** Writes a timeline as an SVG document. `width` is in pixels, and its ids begin with `id`. */
export const writeSvg = (timeline: Timeline, width: number, id: string): string => {
  const rows = rowsOf(timeline.lanes)
  const layout = { ...makeLayout(timeline, rows, width), id: escape(id) }
  const tops = Array.scan(rows, top, (y, row) => y + heightOf(row, layout))
  const bottom = tops.at(-1)!
  const legend = drawLegend(rows, layout, bottom + 14)
  const height = legend.bottom + 6
  const names = timeline.lanes.map(({ label }) => label).join(", ") || "no events"
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}"` +
      ` font-family="Helvetica,Arial,sans-serif" font-size="${fontSize}" fill="#1f2328">`,
    `<title>${escape(names)}</title>`,
    `<defs>${spanKinds.map((kind) => drawPattern(kind, layout)).join("")}</defs>`,
    `<rect class="ground" width="${width}" height="${height}" fill="white"/>`,
    ...drawBands(rows, tops, layout),
    ...drawAxis(timeline, layout, bottom),
    ...rows.map((row, index) => drawLane(row, timeline, layout, tops[index]!)),
    ...legend.drawn,
    "</svg>",
    ""
  ].join("\n")
}

const fontSize = 12
const rowHeight = 20
const barHeight = 12
const indent = 14
const margin = 12
/** Top of the first lane. */
const top = 40
/** Width of a column of the scale, in pixels. It is the smallest visible width. */
const columnWidth = 2

/** Smallest width of the labels, in pixels, because the start time is above them. */
const leastLabel = 190

/** Smallest width at which the parts of a lane are beside each other, in pixels. */
const leastWide = 600

/** Positions of the parts of a lane, from the left. */
interface Layout {
  readonly label: number
  readonly bars: number
  readonly scale: Scale
  /** Right end of the durations. */
  readonly duration: number
  readonly notes: number
  readonly width: number
  /** Whether the name, the bars and the notes of a lane are below each other, because the picture is narrow. */
  readonly isStacked: boolean
  /** Prefix of the ids. */
  readonly id: string
}

const makeLayout = (timeline: Timeline, rows: ReadonlyArray<Row>, width: number): Omit<Layout, "id"> => {
  const widest = (part: (row: Row) => number, least: number, limit: number) =>
    Math.ceil(rows.reduce((most, row) => Math.min(limit, Math.max(most, part(row))), least))
  const label = widest(
    ({ depth, lane }) => depth * indent + widthOf(lane.label, sizeIn(lane)),
    leastLabel,
    width * 0.28
  )
  const duration = widest(({ lane }) => widthOf(durationOf(lane), sizeIn(lane)), 0, width)
  if (width < leastWide) {
    const scale = makeScale(timeline, Math.floor((width - 4 * margin) / columnWidth))
    const label = width - 3 * margin - duration
    return { label, bars: 2 * margin, scale, duration: width - margin, notes: 2 * margin, width, isStacked: true }
  }
  const notes = widest(({ lane }) => widthOf(notesOf(lane), sizeIn(lane)), 0, width * 0.26)
  const bars = 2 * margin + label
  const columns = Math.floor((width - bars - duration - notes - 4 * margin) / columnWidth)
  const end = bars + columns * columnWidth
  return {
    label,
    bars,
    scale: makeScale(timeline, columns),
    duration: end + 2 * margin + duration,
    notes: end + 3 * margin + duration,
    width,
    isStacked: false
  }
}

const heightOf = ({ lane }: Row, layout: Layout): number =>
  layout.isStacked ? (2 + noteLines(lane, layout).length) * rowHeight + margin : rowHeight

/** Returns the notes of a lane in the lines that they take. */
const noteLines = (lane: Lane, { isStacked, notes, width }: Layout): ReadonlyArray<string> =>
  (isStacked ? lane.notes : [notesOf(lane)]).map((note) => fitted(note, width - margin - notes, sizeIn(lane)))

/** Returns the font size for measuring the text of a lane. The text of a run is bold, and so wider. */
const sizeIn = ({ kind }: Lane): number => (kind === "run" ? 1.1 * fontSize : fontSize)

const widthOf = (text: string, size = fontSize): number => roomOf(text, emsOf) * size

const fitted = (text: string, width: number, size = fontSize): string => cut(text, width / size, emsOf)

const durationOf = ({ duration, isOpen }: Lane): string =>
  isOpen ? `> ${formatMillis(duration)}` : formatMillis(duration)

const notesOf = ({ notes }: Lane): string => notes.join(", ")

/** Colours that colour-blind people can distinguish. Each colour also has a pattern, for people who see no colours. */
const colors = {
  ran: "#0072b2",
  waited: "#dde3e9",
  failed: "#d55e00",
  interrupted: "#e69f00",
  undone: "#cc79a7"
} as const satisfies Record<SpanKind, string>

const lines = {
  ran: "",
  waited: '<circle cx="3" cy="3" r="0.9" fill="#57606a"/>',
  failed: '<path d="M0 0L6 6M0 6L6 0" stroke="white"/>',
  interrupted: '<path d="M-1 1L1 -1M0 6L6 0M5 7L7 5" stroke="#5c3d00"/>',
  undone: '<path d="M0 1.5H6M0 4.5H6" stroke="white"/>'
} as const satisfies Record<SpanKind, string>

const drawPattern = (kind: SpanKind, { id }: Layout): string =>
  `<pattern id="${id}-${kind}" class="${kind}" width="6" height="6" patternUnits="userSpaceOnUse">` +
  `<rect width="6" height="6" fill="${colors[kind]}"/>${lines[kind]}</pattern>`

const filledAs = (kind: SpanKind, { id }: Layout): string => `fill="url(#${id}-${kind})"`

/** Draws a band behind each run, so that its beginning is visible. */
const drawBands = (rows: ReadonlyArray<Row>, tops: ReadonlyArray<number>, layout: Layout): ReadonlyArray<string> =>
  rows.flatMap((row, index) =>
    row.lane.kind === "run"
      ? [
          `<rect class="band" y="${tops[index]}" width="${layout.width}" height="${heightOf(row, layout) - (layout.isStacked ? margin / 2 : 0)}" fill="#f3f5f7"/>`
        ]
      : []
  )

const drawAxis = (
  timeline: Timeline,
  { bars, isStacked, label, scale }: Layout,
  bottom: number
): ReadonlyArray<string> => {
  const start = Option.map(DateTime.make(timeline.start), DateTime.formatIso)
  const y = top - 14
  return [
    `<g class="axis" fill="#57606a" font-size="11">`,
    ...Option.toArray(start).map(
      (time) => `<text x="${margin}" y="${isStacked ? y - 15 : y}">${escape(fitted(time, label))}</text>`
    ),
    ...ticksOf(timeline, scale, tickDistance / columnWidth).flatMap(({ column, label }) => {
      const x = bars + column * columnWidth
      return [
        `<path d="M${round(x)} ${top - 8}V${isStacked ? top : bottom}" stroke="#d0d7de"/>`,
        `<text x="${round(x)}" y="${y}" text-anchor="middle">${label}</text>`
      ]
    }),
    "</g>"
  ]
}

/** Distance between two time labels, in pixels, so that they do not touch. */
const tickDistance = 80

const drawLane = ({ depth, lane }: Row, timeline: Timeline, layout: Layout, y: number): string => {
  const { bars: left, label, notes, scale } = layout
  const since = (time: number) => formatMillis(time - timeline.start)
  const indented = Math.min(depth * indent, label / 2)
  const bars = barsOf(lane.spans, scale)
  const [barsY, notesY] = layout.isStacked ? [y + rowHeight, y + 2 * rowHeight] : [y, y]
  const title = [lane.label, `${durationOf(lane)}, from ${since(lane.start)}`, ...lane.notes, ...lane.details]
  return [
    `<g class="lane"${lane.kind === "run" ? ' font-weight="bold"' : ""}>`,
    titled(title),
    textAt("label", margin + indented, y, fitted(lane.label, label - indented, sizeIn(lane))),
    ...bars.map(({ from, span, to }) => {
      const place = `x="${left + from * columnWidth}" y="${barsY + (rowHeight - barHeight) / 2}"`
      const size = `width="${(to - from) * columnWidth}" height="${barHeight}"`
      const what = `${span.kind} ${formatMillis(span.end - span.start)}, from ${since(span.start)}`
      return `<rect class="bar" ${place} ${size} ${filledAs(span.kind, layout)}>${titled([what])}</rect>`
    }),
    ...(lane.isOpen
      ? [drawOpenEnd(left + bars.reduce((end, { to }) => Math.max(end, to), 0) * columnWidth, barsY)]
      : []),
    ...lane.marks.map(({ label, time }) => drawMark(label, left + scale.position(time) * columnWidth, barsY)),
    textAt("duration", layout.duration, y, durationOf(lane), ' text-anchor="end"'),
    ...noteLines(lane, layout).map((line, index) => textAt("notes", notes, notesY + index * rowHeight, line)),
    "</g>"
  ].join("")
}

/** Draws an arrow at the end of a bar that continues. */
const drawOpenEnd = (x: number, y: number): string =>
  `<path class="open" d="M${x} ${y + rowHeight / 2 - 5}l6 5l-6 5z" fill="${colors.ran}"/>`

/** Draws a diamond for a moment. */
const drawMark = (label: string, x: number, y: number): string =>
  `<path class="mark" d="M${round(x)} ${y + 3}l6 7l-6 7l-6 -7z" fill="#1f2328" stroke="white">${titled([label])}</path>`

const drawLegend = (
  rows: ReadonlyArray<Row>,
  layout: Layout,
  from: number
): { readonly drawn: ReadonlyArray<string>; readonly bottom: number } => {
  let y = from
  const used = new Set(rows.flatMap(({ lane }) => lane.spans.map(({ kind }) => kind)))
  const words: ReadonlyArray<readonly [string, (x: number) => string]> = [
    ...spanKinds
      .filter((kind) => used.has(kind))
      .map((kind) => [kind, (x: number) => swatch(kind, layout, x, y)] as const),
    ...(rows.some(({ lane }) => lane.isOpen) ? [["in progress", (x: number) => drawOpenEnd(x + 8, y)] as const] : []),
    ...wordsOfMarks(rows.map(({ lane }) => lane)).map((word) => [word, (x: number) => drawMark("", x + 10, y)] as const)
  ]
  let x = margin
  const drawn = words.map(([word, draw]) => {
    if (layout.isStacked && x > margin && x + swatchWidth + 6 + widthOf(word) > layout.width) {
      x = margin
      y += rowHeight
    }
    const at = x
    x += swatchWidth + 6 + widthOf(word) + 14
    return draw(at) + textAt("word", at + swatchWidth + 6, y, word)
  })
  return { drawn: [`<g class="legend">`, ...drawn, "</g>"], bottom: y + rowHeight }
}

const swatchWidth = 20

const swatch = (kind: SpanKind, layout: Layout, x: number, y: number): string =>
  `<rect x="${round(x)}" y="${y + 4}" width="${swatchWidth}" height="${barHeight}" ${filledAs(kind, layout)}/>`

const textAt = (kind: string, x: number, y: number, text: string, more = ""): string =>
  text === "" ? "" : `<text class="${kind}" x="${round(x)}" y="${y + 14}"${more}>${escape(text)}</text>`

/** Returns the text that a browser shows when the pointer is on an element. */
const titled = (lines: ReadonlyArray<string>): string => `<title>${lines.map(escape).join("\n")}</title>`

const round = (pixels: number): number => Math.round(pixels * 10) / 10

/** Escapes a text for XML. */
const escape = (text: string): string =>
  toPrintable(text).replace(/[<>&"]/g, (character) => `&#${character.codePointAt(0)};`)
