/**
 * Finds the parts of a workflow's coverage that are copies of each other, because they come from one phase.
 *
 * A phase's `.on({ Cancel })` is written once, but coverage lists it for every member: `Address on Cancel`,
 * `Card on Cancel`, and so on. A test of one copy is enough. What a member or an inner phase declares itself is not a copy.
 */
import { Array } from "effect"
import { toGraphPolicies } from "../core/graph/fromHandlers.ts"
import type { Graph, GraphPhase, GraphPlace } from "../core/graph/Graph.ts"
import type { HandlerSpec, Policy } from "../core/graph/HandlerSpec.ts"
import { timerDisplayNames } from "../core/graph/handledSignals.ts"

/** The copies of one target, signal handler or timer of a phase. */
export type Copies = ReadonlyArray<string>

/** One copy. `original` identifies what it is a copy of. */
interface Copy {
  readonly original: string
  readonly part: string
}

/** `specs` is empty for a bare definition. With `countsWaits`, a wait's own signal handlers are parts too. */
export const listCopies = (
  graph: Graph,
  specs: ReadonlyMap<string, HandlerSpec>,
  countsWaits: boolean
): ReadonlyArray<Copies> => {
  const copies = [
    ...graph.places.flatMap((place) => copiedEdges(place, graph.phases ?? [])),
    ...[...specs].flatMap(([state, spec]) => copiedHandlers(state, spec, countsWaits))
  ]
  return Object.values(Array.groupBy(copies, ({ original }) => original)).map((group) => group.map(({ part }) => part))
}

const copiedEdges = ({ name, own }: GraphPlace, phases: ReadonlyArray<GraphPhase>): ReadonlyArray<Copy> => {
  const around = phases.filter(({ states }) => states.includes(name))
  return around.flatMap((phase) => {
    const innerTargets = around.filter((other) => isInside(other, phase)).flatMap(({ targets }) => targets)
    return Array.difference(phase.targets, [...(own?.targets ?? []), ...innerTargets]).map((target) => ({
      original: `${phase.name} > ${target}`,
      part: `${name} > ${target}`
    }))
  })
}

const isInside = (inner: GraphPhase, outer: GraphPhase): boolean =>
  inner.states.length < outer.states.length && inner.states.every((state) => outer.states.includes(state))

const copiedHandlers = (state: string, spec: HandlerSpec, countsWaits: boolean): ReadonlyArray<Copy> => {
  const timerNames = timerDisplayNames(toGraphPolicies(timersOf(spec)))
  const waitSignals = countsWaits && spec.work._tag === "wait" ? Object.keys(spec.work.cases) : []
  return (spec.phases ?? []).flatMap(({ inner, name, policies }) => {
    // Of several handlers for one signal, only the innermost is ever called.
    const signals = Array.difference(signalsOf(policies), [...waitSignals, ...signalsOf(inner.policies)])
    const timers = policies.filter(({ _tag }) => _tag === "after")
    return [
      ...signals.map((signal) => ({ original: `${name} on ${signal}`, part: `${state} on ${signal}` })),
      ...timers.map((_, index) => ({
        original: `${name} after ${index}`,
        part: `${state} after ${timerNames[timersOf(inner).length + index]}`
      }))
    ]
  })
}

const signalsOf = (policies: ReadonlyArray<Policy>): ReadonlyArray<string> =>
  policies.flatMap((policy) => (policy._tag === "on" ? Object.keys(policy.cases) : []))

/** A state's timers in the order in which they were chained on, beginning with a wait's own deadline. */
const timersOf = ({ policies, work }: HandlerSpec): ReadonlyArray<Policy> => [
  ...(work._tag === "wait" && work.limit !== undefined ? [{ _tag: "after", ...work.limit } as const] : []),
  ...policies.filter(({ _tag }) => _tag === "after")
]
