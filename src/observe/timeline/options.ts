/**
 * Options of a timeline.
 */

/** Options of a timeline. */
export interface TimelineOptions {
  /** Width of the picture. For text, in columns, at least 60. Default: 100. For SVG, in pixels, at least 600. Default: 960. */
  readonly width?: number | undefined
  /**
   * Present time, in milliseconds since the epoch. A run in progress is drawn up to this time. Default: the time of its last event, even
   * if the run has waited since then.
   */
  readonly now?: number | undefined
  /** Whether times in which everything waits are drawn short, so that the work between them is visible. */
  readonly cutWaits?: boolean | undefined
  /**
   * Moments to mark in the line of the first run, such as actions of operators. A picture shows the label when the pointer is on the mark.
   */
  readonly marks?: ReadonlyArray<{ readonly time: number; readonly label: string }> | undefined
}

/** Options of a timeline that is drawn as SVG. */
export interface TimelineSvgOptions extends TimelineOptions {
  /** Prefix of the ids in the SVG. Each picture in a page needs its own. Default: `timeline`. */
  readonly id?: string | undefined
}
