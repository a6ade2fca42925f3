/**
 * Options of a timeline.
 */

/** Options of a timeline. */
export interface TimelineOptions {
  /**
   * The width of the timeline. Text is measured in columns (at least 60, default 100), and SVG in pixels (at least 600,
   * default 960).
   */
  readonly width?: number | undefined
  /**
   * The current time, in milliseconds since the epoch. A run in progress is drawn up to this time. Default: the time of
   * its last event, even if the run has been waiting since then.
   */
  readonly now?: number | undefined
  /** Whether to compress periods in which all runs are waiting. This leaves more room for the active periods. */
  readonly cutWaits?: boolean | undefined
  /** Moments to mark on the first run's line, such as operator actions. In SVG, the label is the mark's tooltip. */
  readonly marks?: ReadonlyArray<{ readonly time: number; readonly label: string }> | undefined
}

/** Options of a timeline that is drawn as SVG. */
export interface TimelineSvgOptions extends TimelineOptions {
  /** A prefix for the element ids in the SVG. Each timeline on a page needs its own. Default: `timeline`. */
  readonly id?: string | undefined
}
