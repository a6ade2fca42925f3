/** Runs of a list, each with the runs that it has called. */
import type { AnyDefinition } from "../../core/types/Table.ts"
import type { Run } from "../../durable/client/DurableRun.ts"
import type { LoadedRun } from "../../durable/journal/Journal.ts"
import { firstParentIds } from "./runNames.ts"

/** Run in a list with runs of several workflows. */
export interface Listed {
  readonly workflow: string
  readonly run: Run<AnyDefinition>
  readonly loaded: LoadedRun
  /** Text with which the ids of all runs begin that the first caller has called, directly or not. */
  readonly origin: string
  /** Whether the run is shown under its caller. */
  readonly isFolded: boolean
}

/** A run and its callees. The run is missing if it is on an older page, or if the page does not have its workflow. */
export interface Family {
  readonly head: Listed | undefined
  readonly callees: ReadonlyArray<Listed>
  /** Whether the run belongs to an older page, which may have more of its callees. */
  readonly isContinued?: boolean
}

export const firstOrigin = ({ caller, id, origin = id }: LoadedRun): string =>
  caller === undefined ? origin : (firstParentIds(id)[0] ?? id)

/** Groups runs, the newest first, until there are `most` families. Returns the families, and the runs in them. */
export const familiesOf = (
  runs: ReadonlyArray<Listed>,
  most: number
): { readonly families: ReadonlyArray<Family>; readonly taken: ReadonlyArray<Listed> } => {
  const families: Array<{ head: Listed | undefined; readonly callees: Array<Listed> }> = []
  const taken: Array<Listed> = []
  for (const one of runs) {
    const known = families.find(
      ({ callees, head }) => (head ?? callees[0])?.origin === one.origin && (one.isFolded || head === undefined)
    )
    if (known === undefined && families.length === most) break
    const family = known ?? { head: undefined, callees: [] }
    if (known === undefined) families.push(family)
    if (one.isFolded) family.callees.push(one)
    else family.head = one
    taken.push(one)
  }
  const positionOf = ({ callees, head }: Family) => taken.indexOf(head ?? callees[0]!)
  return { families: families.toSorted((one, other) => positionOf(one) - positionOf(other)), taken }
}
