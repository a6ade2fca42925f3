/** Finds loops in which a run collects steps to undo without an end. */
import { type Graph, type GraphPlace, type GraphPolicy, targetsOf } from "../../core/graph/Graph.ts"

/**
 * Returns the loops that pass no final state, and in which a step has a compensation. A loop is the names of its states. `others` has the
 * graphs of the workflows that may be called. A callee that is not among them counts as one without compensations.
 */
export const growingLoops = (graph: Graph, others: ReadonlyArray<Graph>): ReadonlyArray<ReadonlyArray<string>> => {
  const open = graph.places.filter(({ final }) => !final)
  const reached = new Map(open.map((place) => [place, reachedFrom(graph, place)]))
  const loops = open.flatMap((place) => {
    const loop = open.filter((other) => reached.get(place)!.has(other) && reached.get(other)!.has(place))
    return loop[0] === place ? [loop] : []
  })
  return loops
    .filter((loop) => loop.some((place) => leavesStep(place, loop, others, [graph.name])))
    .map((loop) => loop.map(({ name }) => name))
}

/** Returns the places that a run can reach from a place, in one transition or more, without entering a final place. */
const reachedFrom = (graph: Graph, from: GraphPlace): ReadonlySet<GraphPlace> => {
  const next = (place: GraphPlace) => {
    const targets = targetsOf(graph, place)
    return graph.places.filter(({ final, name }) => !final && targets.includes(name))
  }
  const reached = new Set(next(from))
  for (const place of reached) for (const target of next(place)) reached.add(target)
  return reached
}

/** Whether a step of a state may have to be undone after a transition to one of `targets`. `callers` are the workflows around it. */
const leavesStep = (
  { work }: GraphPlace,
  targets: ReadonlyArray<GraphPlace>,
  others: ReadonlyArray<Graph>,
  callers: ReadonlyArray<string>
): boolean => {
  if (work === undefined || targets.length === 0) return false
  const { branchCallees = {}, callee, compensated = false, policies } = work
  const undoes = (policy: GraphPolicy) =>
    policy.kind === "compensate" && targets.some(({ name }) => policy.targets.includes(name))
  const called = [callee, ...Object.values(branchCallees)]
  return (
    policies.some(undoes) ||
    (typeof compensated === "boolean" ? compensated : compensated.length > 0) ||
    others.some(
      (other) => called.includes(other.name) && !callers.includes(other.name) && passesSteps(other, others, callers)
    )
  )
}

/** Whether a callee may reach an exit with steps that its caller has to undo. */
const passesSteps = (graph: Graph, others: ReadonlyArray<Graph>, callers: ReadonlyArray<string>): boolean => {
  const isKeeping = ({ kind, rollback }: GraphPlace) => kind === "exit" && !rollback
  const leading = graph.places.filter((place) => !place.final && [place, ...reachedFrom(graph, place)].some(isKeeping))
  return graph.places.some((place) => {
    const targets = leading.filter(({ name }) => targetsOf(graph, place).includes(name))
    return leavesStep(place, targets, others, [...callers, graph.name])
  })
}
