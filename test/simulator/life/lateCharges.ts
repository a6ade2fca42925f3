/** Lets a charge take effect after its step was interrupted, so that the undo has to wait for it. */
import type { Dice } from "./Dice.ts"
import { allSteps, type Event, type Fault, type Life } from "./Life.ts"

export const withLateCharge = (life: Life, dice: Dice): Life => {
  const step = dice.pick(allSteps(life.steps).filter(({ undo }) => undo))
  if (step === undefined || !dice.allows("how=late") || dice.next() < 0.4) return life
  const fault: Fault = { step: step.id, how: "late", ...dice.features<Fault>({ part: [0.5, 1, 2], times: [0.5, 2] }) }
  const acts = (["cancel", "cancel", "halt"] as const).filter((act) => dice.allows(`act=${act}`))
  const interruption: ReadonlyArray<Event> =
    step.timeout || acts.length === 0
      ? []
      : [{ act: dice.pick(acts), step: step.id, after: dice.pick([50, 3000, 8000]) }]
  return { ...life, faults: [fault, ...(life.faults ?? [])], events: [...(life.events ?? []), ...interruption] }
}
