/** Adds phases to a graph, and repeats their compile-time checks at run time. */
import { Array } from "effect"
import { WorkflowDefinitionError } from "../base/Errors.ts"
import type { Graph, GraphPhase, GraphPlace } from "./Graph.ts"
import type { HandlerValue, Policy } from "./HandlerSpec.ts"
import { hasTrait } from "./policyTraits.ts"

type Problems = ReadonlyArray<string>

/** Declares a phase. Its targets become targets of its states, so that nothing else needs to know about phases. */
export const withPhase = <Draft extends Pick<Graph, "name" | "phases" | "places">>(
  draft: Draft,
  name: string,
  members: ReadonlyArray<string>,
  targets: ReadonlyArray<string>
): Draft => {
  const { phases = [], places } = draft
  const statesOf = (member: string) => phases.find((phase) => phase.name === member)?.states ?? [member]
  const states = Array.dedupe(members.flatMap(statesOf))
  const strangers = states.filter((state) => !places.some((place) => place.name === state && place.kind === "state"))
  // `.start` could not tell a member that was declared too late, and so has not gained the targets.
  if (strangers.length > 0)
    throw new WorkflowDefinitionError({
      workflow: draft.name,
      problems: strangers.map(
        (state) => `the phase '${name}' has the member '${state}', which is not an earlier state or phase`
      )
    })
  const gainTargets = (place: GraphPlace): GraphPlace => ({
    ...place,
    targets: Array.union(place.targets, targets),
    own: place.own ?? { targets: place.targets }
  })
  return {
    ...draft,
    phases: [...phases, { name, states, targets: Array.dedupe(targets) }],
    places: places.map((place) => (states.includes(place.name) ? gainTargets(place) : place))
  }
}

/** Validates the declarations of phases. Undeclared targets are reported for the states that gained them. */
export const phaseProblems = ({ phases = [], places }: Graph): Problems =>
  phases.flatMap(({ name, states }, index) => [
    ...([...places, ...phases.slice(0, index)].some((other) => other.name === name)
      ? [`'${name}' is declared twice`]
      : []),
    ...(states.length === 0 ? [`the phase '${name}' has no members`] : [])
  ])

/** Validates the arguments of `Workflow.phase`. `policies` is `undefined` if the user's function returned no handler. */
export const phaseCallProblems = (
  { phases = [] }: Graph,
  name: string,
  handledStates: ReadonlyArray<string>,
  policies: ReadonlyArray<Policy> | undefined
): Problems => {
  const phase = phases.find((phase) => phase.name === name)
  if (phase === undefined) return [`'${name}' is not a phase`]
  return [
    ...Array.difference(phase.states, handledStates).map(
      (state) => `the phase '${name}' has no handler for its state '${state}'`
    ),
    ...Array.difference(handledStates, phase.states).map((state) => `'${state}' is not a state of the phase '${name}'`),
    ...(policies?.length === 0 ? phase.targets : []).map(
      (target) => `the phase '${name}' declares the target '${target}', but its policy never goes there`
    ),
    ...Array.dedupe(policies?.flatMap(policyProblems) ?? ["it must return the handler that it is given"]).map(
      (problem) => `the policy of the phase '${name}': ${problem}`
    )
  ]
}

const policyProblems = (policy: Policy): Problems => {
  if (policy._tag === "on" || hasTrait(policy, "catches")) return []
  if (policy._tag !== "after" || policy.isReminder)
    return ["it may only have `.on`, `.after` and catches: put other policies on the states"]
  if (typeof policy.until !== "function")
    return ["`.after` takes a function that returns a date, because a duration would restart in each state"]
  return policy.since === "last" ? [] : ["`.after` takes no `since`"]
}

/** If a phase has targets or a policy, the handlers of all its states must come from `Workflow.phase`. */
export const bypassedPhaseProblems = (
  { name, states, targets }: GraphPhase,
  handlers: ReadonlyMap<string, HandlerValue | undefined>
): Problems => {
  const bypassing = states.filter((state) => !handlers.get(state)?.spec.phases?.some((phase) => phase.name === name))
  if (targets.length === 0 && bypassing.length === states.length) return []
  // A missing or invalid handler is reported elsewhere.
  return bypassing
    .filter((state) => handlers.get(state) !== undefined)
    .map((state) => `state '${state}' lacks the policy of the phase '${name}': pass its handler to \`Workflow.phase\``)
}
