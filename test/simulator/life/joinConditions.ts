/** Gives some of a scenario's joins an `until` condition. */
import type { Dice } from "./Dice.ts"
import type { Life, Step } from "./Life.ts"
import { mapSteps } from "./Life.ts"

/** Steps with `Join.all` are left alone, because the rest of the scenario may rely on all of their branches. */
export const withJoinConditions = (life: Life, dice: Dice): Life => ({
  ...life,
  steps: mapSteps(life.steps, (step) => {
    const { until } = dice.features<Step>({ until: [step.join ? 0.7 : 0, "two", "second"] })
    return until ? { ...step, join: step.join === "within" ? "within" : "allSettled", until } : step
  })
})
