import type { ElementId } from "./syntheticRuns.ts"

/** A message about one element of a stored run, such as a state's payload or a signal. */
export interface Finding extends ElementId {
  readonly problem: string
  /** Set if stored data is dropped, or changes its meaning. */
  readonly losesData?: true
  /** Set if the state has traded places with another, which needs other advice than a changed handler. */
  readonly isReordered?: true
}
