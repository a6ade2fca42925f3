/**
 * "Final work" is the work of a `final` state that waits for nothing outside the run. Suppose one such state refunds a
 * buyer, and the next debits the seller. Neither can be undone, so a durable run must not end between them.
 */
import { branchSpecs } from "./branchSpecs.ts"
import { type Graph, type GraphPlace, targetsOf } from "./Graph.ts"
import type { HandlerSpec, Work } from "./HandlerSpec.ts"

/** A `forEach` over a Stream waits too, but that is only known once its `items` function has returned. */
export const hasFinalWork = ({ final }: GraphPlace, work: Work | undefined): boolean =>
  final === true &&
  (work?._tag === "task" || work?._tag === "split" || work?._tag === "forEach") &&
  branchSpecs(work).every(({ each }) => typeof each === "function")

/** Rejects a cycle of final work, in which a cancellation would wait forever. A loop of one state can be cancelled. */
export const finalCycleProblems = (graph: Graph, specs: ReadonlyMap<string, HandlerSpec>): ReadonlyArray<string> => {
  if (graph.durable === undefined) return []
  const states = graph.places.filter((place) => hasFinalWork(place, specs.get(place.name)?.work))
  const unexplored = new Map(states.map((state) => [state.name, state]))
  const findCycle = (name: string, path: ReadonlyArray<string>): ReadonlyArray<ReadonlyArray<string>> => {
    if (path.includes(name)) return path.at(-1) === name ? [] : [[...path.slice(path.indexOf(name)), name]]
    const state = unexplored.get(name)
    if (state === undefined) return []
    unexplored.delete(name)
    return targetsOf(graph, state).flatMap((target) => findCycle(target, [...path, name]))
  }
  return states
    .flatMap(({ name }) => findCycle(name, []))
    .map(
      (cycle) =>
        `a run could never be cancelled in the cycle ${cycle.join(" → ")}, because a cancellation waits for the work of \`final\` states: add a state that is not final`
    )
}
