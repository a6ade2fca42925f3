/**
 * Scenarios for which it makes no difference that a run is kept in a journal, and those for which it makes none either that its
 * processes die.
 */
import {
  type Branch,
  type Policy,
  type Scenario,
  type Script,
  type State,
  type StateWork,
  type Step,
  type Undo,
  type Work,
  withSteps
} from "./model.ts"

/** Waits between two tries that are shorter are not left to the journal. */
export const long = 5_000

const atOnce = (work: Work): Work => ({
  ...work,
  delay: work.delay === "yield" ? "yield" : 0,
  end: work.end === "hang" ? "Red" : work.end,
  release: work.release && { ...work.release, delay: 0 }
})

const scriptOf = (script: Script, change = atOnce): Script =>
  // It has as many elements as before.
  script.map(change) as unknown as Script

const stepOf = (step: Step): Step => ({ ...step, script: scriptOf(step.script) })

/** What could not be undone is tried again by the next process. */
const undoOf = <U extends Undo>(undo: U): U => ({
  ...undo,
  script: scriptOf(undo.script, (work) => ({ ...atOnce(work), end: "succeed" }))
})

const policyOf = (policy: Policy): Policy => withSteps(policy, stepOf)

const workOf = (work: StateWork): StateWork => {
  switch (work._tag) {
    case "route":
      return work
    case "task":
      return { ...work, step: stepOf(work.step) }
    case "poll":
      return { ...work, ask: stepOf(work.ask) }
    case "wait":
      return {
        ...work,
        cases: work.cases.map(({ signal, step }) => ({ signal, step: stepOf(step) })),
        limit: work.limit && { ...work.limit, step: stepOf(work.limit.step) }
      }
    default:
      return {
        ...work,
        // Only what takes time has policies.
        branches: work.branches.map((branch) => ({ ...branch, script: scriptOf(branch.script), policies: [] })),
        join: stepOf(work.join)
      }
  }
}

const stateOf = (state: State): State => ({
  ...state,
  work: workOf(state.work),
  policies: state.policies.map(policyOf),
  undos: state.undos.map(undoOf),
  // It is undone each time that its visit has begun.
  unfinished: undefined
})

/**
 * Runs of it end at the same instant, however often their processes die: no work takes time, so that none is lost when it is done
 * again. Time passes only while a run waits, which its journal remembers.
 */
export const timeless = (scenario: Scenario): Scenario => ({
  ...scenario,
  states: scenario.states.map(stateOf),
  shared: { ...scenario.shared, policies: scenario.shared.policies.map(policyOf) }
})

const patientPolicy = (policy: Policy): Policy =>
  policy._tag === "retry" ? { ...policy, spacing: policy.spacing && policy.spacing + long } : policy

/** Its runs wait in their journal before they try something again. */
export const patient = (scenario: Scenario): Scenario => ({
  ...scenario,
  states: scenario.states.map((state) => ({
    ...state,
    work: state.work._tag === "poll" ? { ...state.work, spacing: state.work.spacing + long } : state.work,
    policies: state.policies.map(patientPolicy)
  })),
  shared: { ...scenario.shared, policies: scenario.shared.policies.map(patientPolicy) }
})

/** A run that waits in its journal goes on with its work when the function for what it has heard has ended. */
const heardAtOnce = (policy: Policy): Policy =>
  policy._tag === "on" || policy._tag === "after" ? withSteps(policy, stepOf) : policy

/** Runs of it do the same over a journal as in memory, at the same times. */
export const storable = (scenario: Scenario): Scenario => {
  const kept = JSON.stringify(scenario, (key, value) => {
    if (key === "policies") return value.map(heardAtOnce)
    // What a scope holds is released when the run begins to wait.
    if (key === "how") return "ensuring"
    // A branch with an undo is written as soon as it has succeeded, while others still run: who is first may change.
    return key === "branches" ? value.map(({ policies, script }: Branch) => ({ policies, script })) : value
  })
  return { ...JSON.parse(kept), forked: false, observed: false, traced: false, stored: true }
}
