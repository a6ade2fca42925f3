/**
 * The two states of a child whose branch has timed out, while its join is undecided. "When work may start" in
 * docs/architecture.md has the table of all states.
 */
import type { Position } from "../../journal/checkpointData.ts"

/**
 * A child is `stalled` if its join can still block the parent, whose `retry` would resume it. Otherwise it is cancelled
 * before the join decides.
 */
export type TimedOutState = "stalled" | "undoneEarly"

/** The checkpoint has older names for these states, in a field named `fate`. */
export const toStoredState = (state: TimedOutState): Position["fate"] => (state === "stalled" ? "held" : "lost")

export const readTimedOutState = ({ fate }: Position): TimedOutState | undefined =>
  fate && (fate === "lost" ? "undoneEarly" : "stalled")
