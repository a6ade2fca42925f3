/** Gives some durable scenarios phases, and more of the catches and timers that move into them. */
import type { Dice } from "./Dice.ts"
import type { Life, Step } from "./Life.ts"
import { mapSteps } from "./Life.ts"

export const withPhases = (life: Life, dice: Dice): Life => {
  if (life.noJournal || !dice.has("phases", 0.6)) return life
  const withPolicies = (step: Step): Step => ({
    ...dice.features<Step>({ catch: [0.3, "refuse"], giveUp: [step.child ? 0 : 0.5, "refuse"] }),
    ...step
  })
  return {
    ...life,
    phases: dice.pick([500, 9000, 30_000, 120_000, 600_000]),
    steps: mapSteps(life.steps, withPolicies)
  }
}
