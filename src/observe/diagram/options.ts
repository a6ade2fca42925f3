/** Options of a diagram, and the objects that can be drawn. */

import type { Graph } from "../../core/graph/Graph.ts"
import type { RunEvent } from "../../core/types/Event.ts"

/** Definition or workflow to draw. A workflow also shows the work of its states. */
export interface Drawable {
  readonly graph: Graph
}

/** Options of a diagram. */
export interface DiagramOptions {
  /** Direction of the transitions. Default: `down`. */
  readonly direction?: "down" | "right" | undefined
  /**
   * Called workflows to draw within the states that call them, at any depth. They are definitions or workflows, and are found by their
   * names. Other called workflows are only named.
   */
  readonly callees?: ReadonlyArray<Drawable> | undefined
  /**
   * Events of a run, finished or not, to draw over the diagram. They show the path of the run, and its present state or its end. Each
   * state shows the number and duration of its steps, and its failures, interruptions, waits, retries and compensations. Child workflows
   * are drawn over the `callees`.
   */
  readonly run?: ReadonlyArray<RunEvent> | undefined
  /**
   * Present time, in milliseconds since the epoch. A run in progress is drawn up to this time. Default: the time of its last event, even
   * if the run has waited since then.
   */
  readonly now?: number | undefined
  /** Notes on states and exits, by name, such as their number of runs. The states and exits of `callees` have no notes. */
  readonly notes?: Readonly<Record<string, string>> | undefined
}

/** Options of a diagram that is drawn as SVG, or written in DOT. */
export interface DiagramSvgOptions extends DiagramOptions {
  /** Prefix of the ids in the SVG. Each picture in a page needs its own. */
  readonly id?: string | undefined
}
