/** Lets a step repeat itself after a delay, during which a timer from its first round comes due. */
import type { Dice } from "./Dice.ts"
import { allSteps, type Event, isShipment, type Life, mapSteps, type Step } from "./Life.ts"

export const withDelayedLoop = (life: Life, dice: Dice): Life => {
  const candidates = allSteps(life.steps).filter((step) => !step.back && !isShipment(step))
  if (candidates.length === 0 || !dice.has("overall", 0.3)) return life
  // Many runs never reach their later steps.
  const { id } = dice.pick(candidates.slice(0, 3))
  const looping = (step: Step): Step => ({
    ...step,
    back: id,
    slowLoop: true,
    overall: dice.pick(["remind", "refuse"]),
    ...dice.features<Step>({ overallDate: [0.5] }),
    // The first timer of a wait would be its own deadline.
    ...(step.kind === "wait" && { deadline: true })
  })
  const acts = life.noJournal ? (["tip", "cancel"] as const) : (["kill", "stop", "pause", "tip", "cancel"] as const)
  const events = dice
    .some(0, 1, (): Event => ({ act: dice.pick(acts), step: id, after: dice.pick([20_000, 40_005, 40_200, 60_000]) }))
    .filter(({ act }) => dice.allows(`act=${act}`))
  return {
    ...life,
    steps: mapSteps(life.steps, (step) => (step.id === id ? looping(step) : step)),
    // Only an undisturbed run has to be punctual.
    events: dice.next() < 0.3 ? [] : [...(life.events ?? []), ...events]
  }
}
