/**
 * The model of a timeline, which the text and SVG writers both render. Each run, step, attempt and branch gets a
 * horizontal lane.
 */

export interface Timeline {
  readonly start: number
  readonly end: number
  readonly lanes: ReadonlyArray<Lane>
  /** Idle periods that are drawn compressed, in order. */
  readonly cuts: ReadonlyArray<Pick<Span, "start" | "end">>
}

/** One row of a timeline, with the rows nested under it. */
export interface Lane {
  readonly kind: "run" | "visit" | "attempt" | "branch" | "undoing" | "fold"
  readonly label: string
  readonly start: number
  /** Whether the lane's work has no known end yet. */
  readonly isOpen: boolean
  /** The duration in milliseconds. For unfinished work, it is the time so far. */
  readonly duration: number
  /** The periods of working, waiting or undoing that make up the lane's bar, in order. */
  readonly spans: ReadonlyArray<Span>
  /** Moments to mark on the bar: the signals that a step received, or the operator actions on a run. */
  readonly marks: ReadonlyArray<Mark>
  /** Short labels shown after the bar, such as the result. */
  readonly notes: ReadonlyArray<string>
  /** Extra lines for the lane's tooltip. */
  readonly details: ReadonlyArray<string>
  readonly lanes: ReadonlyArray<Lane>
  /** A summary row counts hidden lanes by this word, such as "failed" in "12 failed". */
  readonly countedAs: string
}

export interface Span {
  readonly kind: SpanKind
  readonly start: number
  readonly end: number
}

/** The kinds of span, in the order in which the legend lists them. */
export const spanKinds = ["ran", "waited", "failed", "interrupted", "undone"] as const

export type SpanKind = (typeof spanKinds)[number]

export interface Mark {
  readonly time: number
  readonly label: string
}

export const markLegendLabels = (lanes: ReadonlyArray<Lane>): ReadonlyArray<string> => {
  const marked = lanes.filter(({ marks }) => marks.length > 0)
  const words = [
    ...(marked.some(({ kind }) => kind !== "run") ? ["signal"] : []),
    ...(marked.some(({ kind }) => kind === "run") ? ["operator"] : [])
  ]
  return words.length === 0 ? [] : [words.join(" or ")]
}

export interface Row {
  readonly lane: Lane
  readonly depth: number
}

export const flattenLanes = (lanes: ReadonlyArray<Lane>, depth = 0): ReadonlyArray<Row> =>
  lanes.flatMap((lane) => [{ lane, depth }, ...flattenLanes(lane.lanes, depth + 1)])
