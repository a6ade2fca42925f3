/** Lets a phase's deadline pass during a delayed transition into one of its members. */
import { Struct } from "effect"
import { hasPhaseDeadline } from "../program/phases.ts"
import { dateOf } from "../program/route.ts"
import type { Dice } from "./Dice.ts"
import { allSteps, type Event, isShipment, type Life, mapSteps, type Step } from "./Life.ts"

export const withPhaseDelay = (life: Life, dice: Dice): Life => {
  if (!dice.allows("phaseDelays")) return withoutPhaseDelays(life)
  const candidates = allSteps(life.steps).filter((step) => !step.child && !step.back && !isShipment(step))
  if (life.noJournal || candidates.length === 0 || !dice.allows("phases") || !dice.has("phaseDelays", 0.4)) return life
  // Many runs never reach their later steps.
  const target = dice.pick(candidates.slice(0, 3))
  const { id } = target
  // No transition leads to the first step of a workflow, unless the step repeats itself.
  const isFirst = [life, ...allSteps(life.steps).flatMap(({ child }) => child ?? [])].some(
    ({ steps }) => steps[0] === target
  )
  const loops = isFirst || dice.next() < 0.5
  const delayed = (step: Step): Step => ({
    ...step,
    ...(loops ? { back: id, slowLoop: true } : { date: true }),
    giveUp: "refuse"
  })
  const phases = loops ? dice.pick([40_000, 60_000]) : dateOf(target) - dice.pick([25_000, 40_000])
  const acts = ["kill", "stop", "pause", "tip", "cancel", "slowWrite", "slowAnswer"] as const
  const start = life.steps[0]!.id
  const events = dice
    .some(0, 2, (): Event => ({ act: dice.pick(acts), step: start, after: phases + dice.pick([-20_000, -5, 5, 200]) }))
    .filter(({ act }) => dice.allows(`act=${act}`))
  return {
    ...life,
    phases,
    steps: mapSteps(life.steps, (step) => (step.id === id ? delayed(step) : step)),
    // Only an undisturbed run has to be punctual.
    events: dice.next() < 0.5 ? [] : [...(life.events ?? []), ...events]
  }
}

/** Other features can also put a delay before a member by chance. Takes the deadline from such members. */
const withoutPhaseDelays = (life: Life): Life => {
  const isDelayed = ({ date, id }: Step) =>
    date || allSteps(life.steps).some(({ back, slowLoop }) => slowLoop && back === id)
  const change = (step: Step) =>
    hasPhaseDeadline(life, step) && isDelayed(step) ? Struct.omit(step, ["giveUp"]) : step
  return { ...life, steps: mapSteps(life.steps, change) }
}
