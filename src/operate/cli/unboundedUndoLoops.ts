/**
 * Finds loops in which a run accumulates compensations without limit. Entering a state marked `final` makes all earlier
 * steps permanent. If a loop has no such state, and each round completes an undoable step, then one failure rolls back
 * every round.
 */
import { type Graph, type GraphPlace, type GraphPolicy, targetsOf } from "../../core/graph/Graph.ts"

/**
 * Finds the loops that contain an undoable step but no `final` state. Each loop is returned as a list of state names. A
 * child workflow that is missing from `knownGraphs` is assumed to have no compensations.
 */
export const findUnboundedUndoLoops = (
  graph: Graph,
  knownGraphs: ReadonlyArray<Graph>
): ReadonlyArray<ReadonlyArray<string>> => {
  const nonFinalPlaces = graph.places.filter(({ final }) => !final)
  const reachable = new Map(nonFinalPlaces.map((place) => [place, findReachable(graph, place)]))
  const loops = nonFinalPlaces.flatMap((place) => {
    const loop = nonFinalPlaces.filter((other) => reachable.get(place)!.has(other) && reachable.get(other)!.has(place))
    return loop[0] === place ? [loop] : []
  })
  return loops
    .filter((loop) => loop.some((place) => mayLeaveUndoableStep(place, loop, knownGraphs, [graph.name])))
    .map((loop) => loop.map(({ name }) => name))
}

/**
 * Returns the states and exits that are reachable from `from` in one or more transitions. The search never enters a
 * `final` state or exit.
 */
const findReachable = (graph: Graph, from: GraphPlace): ReadonlySet<GraphPlace> => {
  const successors = (place: GraphPlace) => {
    const targets = targetsOf(graph, place)
    return graph.places.filter(({ final, name }) => !final && targets.includes(name))
  }
  const reachable = new Set(successors(from))
  for (const place of reachable) for (const target of successors(place)) reachable.add(target)
  return reachable
}

/**
 * Whether a transition from this state to one of `targets` can add a step that a rollback would have to undo.
 * `ancestors` names the enclosing workflows, so that recursive workflows are not followed forever.
 */
const mayLeaveUndoableStep = (
  { work }: GraphPlace,
  targets: ReadonlyArray<GraphPlace>,
  knownGraphs: ReadonlyArray<Graph>,
  ancestors: ReadonlyArray<string>
): boolean => {
  if (work === undefined || targets.length === 0) return false
  const { branchCallees = {}, callee: childName, compensated = false, policies } = work
  const compensatesTarget = (policy: GraphPolicy) =>
    policy.kind === "compensate" && targets.some(({ name }) => policy.targets.includes(name))
  const childNames = [childName, ...Object.values(branchCallees)]
  return (
    policies.some(compensatesTarget) ||
    (typeof compensated === "boolean" ? compensated : compensated.length > 0) ||
    knownGraphs.some(
      (other) =>
        childNames.includes(other.name) &&
        !ancestors.includes(other.name) &&
        mayPassStepsToParent(other, knownGraphs, ancestors)
    )
  )
}

/** Whether a child workflow can finish with completed steps that its parent's rollback would have to undo. */
const mayPassStepsToParent = (
  graph: Graph,
  knownGraphs: ReadonlyArray<Graph>,
  ancestors: ReadonlyArray<string>
): boolean => {
  const isExitWithoutRollback = ({ kind, rollback }: GraphPlace) => kind === "exit" && !rollback
  const placesBeforeExit = graph.places.filter(
    (place) => !place.final && [place, ...findReachable(graph, place)].some(isExitWithoutRollback)
  )
  return graph.places.some((place) => {
    const targets = placesBeforeExit.filter(({ name }) => targetsOf(graph, place).includes(name))
    return mayLeaveUndoableStep(place, targets, knownGraphs, [...ancestors, graph.name])
  })
}
