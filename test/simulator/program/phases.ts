/** Moves a scenario's catches, timers and shared signal handlers from its states into phases. */
import type { Life, Step } from "../life/Life.ts"
import { nameOf } from "./route.ts"
import type { Builder } from "./untyped.ts"

/** Whether the step's `giveUp` timer is the deadline of a phase. The oracles for children need a duration instead. */
export const hasPhaseDeadline = ({ phases }: Life, { child, giveUp }: Step): boolean =>
  phases !== undefined && giveUp === "refuse" && child === undefined

/** Whether the step's catch belongs to a phase. Such a catch would also handle the failures of reminders. */
export const hasPhaseCatch = ({ phases }: Life, step: Step): boolean =>
  phases !== undefined && step.catch === "refuse" && !step.remind && !step.moreTimers && !step.overall

export interface Phase {
  readonly name: "Caught" | "Timed" | "Open"
  readonly states: ReadonlyArray<string>
}

/** Returns a workflow's phases, innermost first. The first two may overlap, and `Open` contains both. */
export const phasesOf = (life: Life, steps: ReadonlyArray<Step>, sharesSignals: boolean): ReadonlyArray<Phase> => {
  const phases: ReadonlyArray<Phase> = [
    { name: "Caught", states: steps.filter((step) => hasPhaseCatch(life, step)).map(nameOf) },
    { name: "Timed", states: steps.filter((step) => hasPhaseDeadline(life, step)).map(nameOf) },
    { name: "Open", states: life.phases !== undefined && sharesSignals ? steps.map(nameOf) : [] }
  ]
  return phases.filter(({ states }) => states.length > 0)
}

export const declarePhases = (builder: Builder, phases: ReadonlyArray<Phase>): Builder =>
  phases.reduce((declared, { name, states }) => declared.phase(name, states, ["Refused"]), builder)
