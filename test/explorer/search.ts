/** Generates random workflows, explores the possible orders of events in each, and reports any violations. */
import * as fc from "fast-check"
import { type Bounds, searchSync } from "../../src/testing/search/Search.ts"
import { type Shape, type StateShape, shapes, systemUnderTest } from "./workflows.ts"

export interface Options extends Bounds {
  /** The number of workflows to generate. */
  readonly shapes: number
}

/**
 * Yields a report for each workflow that violates an invariant, with the sequence of events that led to the violation.
 */
export const search = async function* (seed: number, { shapes: count, ...bounds }: Options): AsyncGenerator<string> {
  for (const shape of await fc.sample(shapes, { seed, numRuns: count })) {
    const { found } = searchSync(systemUnderTest(shape, 1), bounds)
    if (found !== undefined) yield [found.problem, describe(shape), ...found.story, `seed ${seed}`].join("\n  ")
  }
}

const describe = ({ hears, renames, rollsBack, states }: Shape): string =>
  [
    ...states.map(describeState),
    ...(hears ? ["all states hear signals"] : []),
    ...(rollsBack ? ["the exit rolls back"] : []),
    ...(renames ? ["the next release renames the states"] : [])
  ].join(", ")

const describeState = ({ branchPolicies, delays, join, policies, undoAfter, work }: StateShape): string => {
  const branches = work === "split" || work === "items" || work === "calls" ? [join, ...branchPolicies] : []
  const chain = work === "task" ? policies.toSpliced(undoAfter, 0, "undo" as never) : policies
  return [
    work,
    ...(branches.length === 0 ? [] : [`[${branches.join(" ")}]`]),
    ...chain,
    ...(delays ? ["delays"] : [])
  ].join(" ")
}
