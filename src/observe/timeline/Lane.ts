/** Timeline for any output format. Each run, visit, attempt and branch has a lane, with spans of time. */

/** Lanes on one scale of time. */
export interface Timeline {
  readonly start: number
  readonly end: number
  readonly lanes: ReadonlyArray<Lane>
  /** Times that are drawn shorter than they were, in order. */
  readonly cuts: ReadonlyArray<Pick<Span, "start" | "end">>
}

/** Line of the picture, with the lines that are part of it. */
export interface Lane {
  readonly kind: "run" | "visit" | "attempt" | "branch" | "undoing" | "fold"
  readonly label: string
  readonly start: number
  /** Whether its end is unknown. */
  readonly isOpen: boolean
  /** Duration in milliseconds, so far if the lane is open. */
  readonly duration: number
  /** Times in which it worked, waited or was undone, in order. */
  readonly spans: ReadonlyArray<Span>
  /** Signals that the step received; for a run, actions of operators. */
  readonly marks: ReadonlyArray<Mark>
  /** Texts for the end of the lane, and other notes. */
  readonly notes: ReadonlyArray<string>
  /** Details that a picture shows when the pointer is on the lane. */
  readonly details: ReadonlyArray<string>
  readonly lanes: ReadonlyArray<Lane>
  /** Word for this lane in the count of a folded line. */
  readonly countedAs: string
}

/** Time in which one kind of thing happened. */
export interface Span {
  readonly kind: SpanKind
  readonly start: number
  readonly end: number
}

/** Kinds of spans, in the order of a legend. */
export const spanKinds = ["ran", "waited", "failed", "interrupted", "undone"] as const

export type SpanKind = (typeof spanKinds)[number]

export interface Mark {
  readonly time: number
  readonly label: string
}

export const wordsOfMarks = (lanes: ReadonlyArray<Lane>): ReadonlyArray<string> => {
  const marked = lanes.filter(({ marks }) => marks.length > 0)
  const words = [
    ...(marked.some(({ kind }) => kind !== "run") ? ["signal"] : []),
    ...(marked.some(({ kind }) => kind === "run") ? ["operator"] : [])
  ]
  return words.length === 0 ? [] : [words.join(" or ")]
}

/** Lane with its depth within other lanes. */
export interface Row {
  readonly lane: Lane
  readonly depth: number
}

/** Returns all lanes as rows. The lanes within a lane follow below it. */
export const rowsOf = (lanes: ReadonlyArray<Lane>, depth = 0): ReadonlyArray<Row> =>
  lanes.flatMap((lane) => [{ lane, depth }, ...rowsOf(lane.lanes, depth + 1)])
