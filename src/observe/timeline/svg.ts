/** Renders a timeline as SVG. */
import { Array, DateTime, Option } from "effect"
import { toPrintable } from "../../core/base/displayText.ts"
import { formatMillis } from "../history/labels.ts"
import { fitNotes, widthForTimestamp } from "./fitNotes.ts"
import { flattenLanes, type Lane, markLegendLabels, type Row, type SpanKind, spanKinds, type Timeline } from "./Lane.ts"
import { emsOf, measureText, truncateToWidth } from "./textWidth.ts"
import { layOutBars, makeAxisLabels, makeScale, type Scale } from "./timeScale.ts"

/** `width` is in pixels, and `id` is the prefix of the document's element ids. */
export const writeSvg = (timeline: Timeline, width: number, id: string): string => {
  const rows = flattenLanes(timeline.lanes)
  const layout = { ...makeLayout(timeline, rows, width), id: escapeXml(id) }
  const tops = Array.scan(rows, firstLaneY, (y, row) => y + heightOf(row, layout))
  const bottom = tops.at(-1)!
  const legend = drawLegend(rows, layout, bottom + 14)
  const height = legend.bottom + 6
  const names = timeline.lanes.map(({ label }) => label).join(", ") || "no events"
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}"` +
      ` font-family="Helvetica,Arial,sans-serif" font-size="${fontSize}" fill="#1f2328">`,
    `<title>${escapeXml(names)}</title>`,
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
const firstLaneY = 40
/** The width in pixels of one column of the time scale, and so of the thinnest bar. */
const columnWidth = 2

/** The label column must be wide enough for the start time, which is printed above it. */
const minLabelWidth = 190

/** Below this width in pixels, a lane's label, bar and notes are stacked vertically. */
const minUnstackedWidth = 600

/**
 * Horizontal measurements in pixels. `label` is the width of the label column, and `width` is the total width. `bars`
 * and `notes` are the left edges of those columns.
 */
interface Layout {
  readonly label: number
  readonly bars: number
  readonly scale: Scale
  /** The right edge of the duration column. */
  readonly duration: number
  readonly notes: number
  readonly width: number
  /** Whether each lane's label, bar and notes go on separate lines, because the timeline is narrow. */
  readonly isStacked: boolean
  /** The prefix of the SVG element ids. */
  readonly id: string
}

const makeLayout = (timeline: Timeline, rows: ReadonlyArray<Row>, width: number): Omit<Layout, "id"> => {
  const widest = (measure: (row: Row) => number, minWidth: number, limit: number) =>
    Math.ceil(rows.reduce((maxWidth, row) => Math.min(limit, Math.max(maxWidth, measure(row))), minWidth))
  const label = widest(
    ({ depth, lane }) => depth * indent + widthOf(lane.label, measuringFontSize(lane)),
    minLabelWidth,
    width * 0.28
  )
  const duration = widest(({ lane }) => widthOf(durationOf(lane), measuringFontSize(lane)), 0, width)
  if (width < minUnstackedWidth) {
    const scale = makeScale(timeline, Math.floor((width - 4 * margin) / columnWidth))
    const label = width - 3 * margin - duration
    return { label, bars: 2 * margin, scale, duration: width - margin, notes: 2 * margin, width, isStacked: true }
  }
  const notes = Math.max(
    widest(({ lane }) => widthOf(notesOf(lane), measuringFontSize(lane)), 0, width * 0.26),
    widest(({ lane }) => widthForTimestamp(notesOf(lane), emsOf) * fontSize, 0, width * 0.75 - label - duration)
  )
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
  layout.isStacked ? (2 + fitAnnotationLines(lane, layout).length) * rowHeight + margin : rowHeight

const fitAnnotationLines = (lane: Lane, { isStacked, notes, width }: Layout): ReadonlyArray<string> =>
  (isStacked ? lane.notes : [notesOf(lane)]).map((note) =>
    fitNotes(note, (width - margin - notes) / measuringFontSize(lane), emsOf)
  )

/** A run's row is bold and therefore wider, so it is measured with a larger font size. */
const measuringFontSize = ({ kind }: Lane): number => (kind === "run" ? 1.1 * fontSize : fontSize)

const widthOf = (text: string, size = fontSize): number => measureText(text, emsOf) * size

const fitText = (text: string, width: number, size = fontSize): string => truncateToWidth(text, width / size, emsOf)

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

const patternShapes = {
  ran: "",
  waited: '<circle cx="3" cy="3" r="0.9" fill="#57606a"/>',
  failed: '<path d="M0 0L6 6M0 6L6 0" stroke="white"/>',
  interrupted: '<path d="M-1 1L1 -1M0 6L6 0M5 7L7 5" stroke="#5c3d00"/>',
  undone: '<path d="M0 1.5H6M0 4.5H6" stroke="white"/>'
} as const satisfies Record<SpanKind, string>

const drawPattern = (kind: SpanKind, { id }: Layout): string =>
  `<pattern id="${id}-${kind}" class="${kind}" width="6" height="6" patternUnits="userSpaceOnUse">` +
  `<rect width="6" height="6" fill="${colors[kind]}"/>${patternShapes[kind]}</pattern>`

const fillAttribute = (kind: SpanKind, { id }: Layout): string => `fill="url(#${id}-${kind})"`

/** Shades each run's row, to show where one run ends and the next begins. */
const drawBands = (rows: ReadonlyArray<Row>, tops: ReadonlyArray<number>, layout: Layout): ReadonlyArray<string> =>
  rows.flatMap((row, index) =>
    row.lane.kind === "run"
      ? [
          `<rect class="band" y="${tops[index]}" width="${layout.width}" height="${heightOf(row, layout) - (layout.isStacked ? margin / 2 : 0)}" fill="#f3f5f7"/>`
        ]
      : []
  )

const drawAxis = (timeline: Timeline, { bars, isStacked, scale }: Layout, bottom: number): ReadonlyArray<string> => {
  const start = Option.map(DateTime.make(timeline.start), DateTime.formatIso)
  const y = firstLaneY - 14
  return [
    `<g class="axis" fill="#57606a" font-size="11">`,
    ...Option.toArray(start).map((time) => `<text x="${margin}" y="${isStacked ? y - 15 : y}">${time}</text>`),
    ...makeAxisLabels(timeline, scale, tickDistance / columnWidth).flatMap(({ column, label }) => {
      const x = bars + column * columnWidth
      return [
        `<path d="M${round(x)} ${firstLaneY - 8}V${isStacked ? firstLaneY : bottom}" stroke="#d0d7de"/>`,
        `<text x="${round(x)}" y="${y}" text-anchor="middle">${label}</text>`
      ]
    }),
    "</g>"
  ]
}

/** The minimum distance between time labels, in pixels, so that they do not touch. */
const tickDistance = 80

const drawLane = ({ depth, lane }: Row, timeline: Timeline, layout: Layout, y: number): string => {
  const { bars: left, label, notes, scale } = layout
  const since = (time: number) => formatMillis(time - timeline.start)
  const indented = Math.min(depth * indent, label / 2)
  const bars = layOutBars(lane.spans, scale)
  const [barsY, notesY] = layout.isStacked ? [y + rowHeight, y + 2 * rowHeight] : [y, y]
  const title = [lane.label, `${durationOf(lane)}, from ${since(lane.start)}`, ...lane.notes, ...lane.details]
  return [
    `<g class="lane"${lane.kind === "run" ? ' font-weight="bold"' : ""}>`,
    drawTooltip(title),
    textAt("label", margin + indented, y, fitText(lane.label, label - indented, measuringFontSize(lane))),
    ...bars.map(({ from, span, to }) => {
      const place = `x="${left + from * columnWidth}" y="${barsY + (rowHeight - barHeight) / 2}"`
      const size = `width="${(to - from) * columnWidth}" height="${barHeight}"`
      const tooltip = `${span.kind} ${formatMillis(span.end - span.start)}, from ${since(span.start)}`
      return `<rect class="bar" ${place} ${size} ${fillAttribute(span.kind, layout)}>${drawTooltip([tooltip])}</rect>`
    }),
    ...(lane.isOpen
      ? [drawOpenEnd(left + bars.reduce((end, { to }) => Math.max(end, to), 0) * columnWidth, barsY)]
      : []),
    ...lane.marks.map(({ label, time }) => drawMark(label, left + scale.position(time) * columnWidth, barsY)),
    textAt("duration", layout.duration, y, durationOf(lane), ' text-anchor="end"'),
    ...fitAnnotationLines(lane, layout).map((line, index) => textAt("notes", notes, notesY + index * rowHeight, line)),
    "</g>"
  ].join("")
}

/** Draws an arrow at the end of a bar whose work is still in progress. */
const drawOpenEnd = (x: number, y: number): string =>
  `<path class="open" d="M${x} ${y + rowHeight / 2 - 5}l6 5l-6 5z" fill="${colors.ran}"/>`

const drawMark = (label: string, x: number, y: number): string =>
  `<path class="mark" d="M${round(x)} ${y + 3}l6 7l-6 7l-6 -7z" fill="#1f2328" stroke="white">${drawTooltip([label])}</path>`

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
    ...markLegendLabels(rows.map(({ lane }) => lane)).map(
      (word) => [word, (x: number) => drawMark("", x + 10, y)] as const
    )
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
  `<rect x="${round(x)}" y="${y + 4}" width="${swatchWidth}" height="${barHeight}" ${fillAttribute(kind, layout)}/>`

const textAt = (kind: string, x: number, y: number, text: string, more = ""): string =>
  text === "" ? "" : `<text class="${kind}" x="${round(x)}" y="${y + 14}"${more}>${escapeXml(text)}</text>`

const drawTooltip = (lines: ReadonlyArray<string>): string => `<title>${lines.map(escapeXml).join("\n")}</title>`

const round = (pixels: number): number => Math.round(pixels * 10) / 10

const escapeXml = (text: string): string =>
  toPrintable(text).replace(/[<>&"]/g, (character) => `&#${character.codePointAt(0)};`)
