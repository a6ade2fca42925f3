/** Gives a slow step a reminder that fails, and a deadline that must end the block. */
import type { Dice } from "./Dice.ts"
import { type Fault, isShipment, type Life, mapSteps, type Step } from "./Life.ts"

export const withFailedReminder = (life: Life, dice: Dice): Life => {
  // In a phase, `giveUp` would be a date, which other features have chosen already.
  if (life.noJournal || life.phases !== undefined) return life
  // Many runs never reach their later steps.
  const candidates = life.steps.slice(0, 2).filter((step) => !isShipment(step))
  if (candidates.length === 0 || !dice.has("failedReminder", 0.15)) return life
  const { id } = dice.pick(candidates)
  const reminding = (step: Step): Step => ({ ...step, remind: true, giveUp: step.giveUp ?? "refuse" })
  const failure = dice.features<Fault>({ how: [0.5, "after"], times: [0.6, 99] })
  return {
    ...life,
    steps: mapSteps(life.steps, (step) => (step.id === id ? reminding(step) : step)),
    faults: [{ step: id, by: "reminder", ...failure }, ...(life.faults ?? []), { step: id, how: "slow" }]
  }
}
