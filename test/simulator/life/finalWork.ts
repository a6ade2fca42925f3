/** Makes most steps `final` in some scenarios that stop a run, so that the stop often arrives during final work. */
import type { Dice } from "./Dice.ts"
import { allSteps, type Life, mapSteps, type Step } from "./Life.ts"

export const withFinalWork = (life: Life, dice: Dice): Life => {
  const isStopped = life.runTimeout !== undefined || life.events?.some(({ act }) => act.startsWith("cancel"))
  if (life.noJournal || !isStopped || !dice.has("finalWork", 0.3)) return life
  return { ...life, steps: mapSteps(life.steps, (step) => ({ ...step, ...dice.features<Step>({ final: [0.75] }) })) }
}

/** `implement` rejects a cycle of final states, and each cycle has a step that goes back to another one. */
export const withoutFinalCycles = (life: Life): Life => {
  const { acts = [], events = [], steps } = life
  const becomesFinal = (id: string) => [...acts, ...events].some(({ change, of }) => change === "final" && of === id)
  const mayBeFinal = (id: string) => becomesFinal(id) || allSteps(steps).some((step) => step.id === id && step.final)
  const breakCycle = (step: Step): Step => {
    const { back, id } = step
    return back !== undefined && back !== id && mayBeFinal(id) && mayBeFinal(back) ? { ...step, back: id } : step
  }
  return { ...life, steps: mapSteps(steps, breakCycle) }
}
