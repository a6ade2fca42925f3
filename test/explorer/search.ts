/** Explores random workflows, and tells those in which something is wrong. */
import * as fc from "fast-check"
import { type Bounds, searchSync } from "../../src/testing/search/Search.ts"
import { dealing, type Shape, type StateShape, shapes } from "./workflows.ts"

export interface Options extends Bounds {
  /** Number of workflows. */
  readonly shapes: number
}

/** Stories of the workflows of a seed in which something is wrong, as texts. */
export const search = function* (seed: number, { shapes: count, ...bounds }: Options): Generator<string> {
  for (const shape of fc.sample(shapes, { seed, numRuns: count })) {
    const { found } = searchSync(dealing(shape, 1), bounds)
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
  const chain = work === "task" ? policies.toSpliced(undoAfter, 0, "compensate" as never) : policies
  return [
    work,
    ...(branches.length === 0 ? [] : [`[${branches.join(" ")}]`]),
    ...chain,
    ...(delays ? ["delays"] : [])
  ].join(" ")
}
