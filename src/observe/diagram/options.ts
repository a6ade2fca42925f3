/** Options of a diagram, and the objects that can be drawn. */

import type { Graph } from "../../core/graph/Graph.ts"
import type { RunEvent } from "../../core/types/Event.ts"

/** A definition or a workflow to draw. A workflow's diagram also describes each state's handler. */
export interface Drawable {
  /** The definition as plain data. */
  readonly graph: Graph
}

/** Options of a diagram. */
export interface DiagramOptions {
  /** The direction in which the diagram flows. Default: `down`. */
  readonly direction?: "down" | "right" | undefined
  /**
   * Child workflows (or their definitions) to draw in full inside the states that call them, at any depth. They are
   * matched by name. For any other child workflow, the diagram only shows the name.
   */
  readonly callees?: ReadonlyArray<Drawable> | undefined
  /**
   * The events of a run, finished or not, to draw over the diagram. The diagram highlights the run's path, and where
   * the run is now or where it ended. Each state shows how often it was entered, the time spent in it, and any
   * failures, interruptions, waits, retries and compensations. Child runs are shown too, if their workflows are in
   * `callees`.
   */
  readonly run?: ReadonlyArray<RunEvent> | undefined
  /**
   * The current time, in milliseconds since the epoch. A run in progress is drawn up to this time. Default: the time of
   * its last event, even if the run has been waiting since then.
   */
  readonly now?: number | undefined
  /**
   * Extra text to show below a state or exit, such as a count of runs. Each key names a state or exit. Child workflows
   * get no notes.
   */
  readonly notes?: Readonly<Record<string, string>> | undefined
}

/** Options of a diagram that is drawn as SVG, or written in DOT. */
export interface DiagramSvgOptions extends DiagramOptions {
  /** A prefix for the element ids in the SVG. Each diagram on a page needs its own. */
  readonly id?: string | undefined
}
