/**
 * Adds `.undo` and `Workflow.durable` to a scenario. These use a separate random generator, so the rest of each seed's
 * scenario stays the same.
 */
import { Struct } from "effect"
import type { Dice } from "./Dice.ts"
import { type Act, allSteps, type Event, type Fault, hasBranches, type Life, type Step } from "./Life.ts"

export const mapSteps = (steps: ReadonlyArray<Step>, change: (step: Step) => Step): ReadonlyArray<Step> =>
  steps.map((step) =>
    change(step.child ? { ...step, child: { ...step.child, steps: mapSteps(step.child.steps, change) } } : step)
  )

/** May add a slow charge, and an event that interrupts its step before the charge takes effect. */
const withLateCharge = (dice: Dice, life: Life): Life => {
  const step = dice.pick(allSteps(life.steps).filter(({ byKey, undo }) => byKey && undo))
  if (step === undefined || !dice.allows("how=late") || dice.next() < 0.4) return life
  const fault: Fault = { step: step.id, how: "late", ...dice.features<Fault>({ part: [0.5, 1, 2], times: [0.5, 2] }) }
  const acts = (["cancel", "cancel", "halt"] as const).filter((act) => dice.allows(`act=${act}`))
  const interruption: ReadonlyArray<Event> =
    step.timeout || acts.length === 0
      ? []
      : [{ act: dice.pick(acts), step: step.id, after: dice.pick([50, 3000, 8000]) }]
  return { ...life, faults: [fault, ...(life.faults ?? [])], events: [...(life.events ?? []), ...interruption] }
}

/**
 * Makes some steps use `.undo` instead of `.compensate`. This includes steps without a compensation, because a deploy
 * may add one later.
 */
export const withUndo = (life: Life, dice: Dice, chance: number): Life => {
  if (!dice.allows("byKey")) return life
  const steps = mapSteps(life.steps, (step) =>
    step.child || dice.next() >= chance ? step : { ...Struct.omit(step, ["receipt"]), byKey: true }
  )
  return withLateCharge(dice, { ...life, steps })
}

/**
 * Removes the combinations that would not compile under `Workflow.durable`. `goingForward` has already removed the
 * others.
 */
const adaptToDurable = (step: Step): Step => ({
  ...(hasBranches(step) && step.undo && !step.child ? Struct.omit(step, ["retry"]) : step),
  ...(step.undo && { unfinished: true })
})

/**
 * Whether a deploy hits one of two documented limitations. A child that is called again repeats a timer whose delay has
 * changed. A compensation newly added to a branch needs an operator if the journal has no record of that branch.
 */
const isKnownException = ({ change, of }: Act, life: Life): boolean => {
  const step = allSteps(life.steps).find(({ id }) => id === of)
  if (step === undefined) return false
  const isInChild = !life.steps.includes(step)
  if (change === "laterTimer") return isInChild
  if (change === "moreBranches") return isInChild && step.undo === true
  return change === "undo" && hasBranches(step) && !step.journal
}

/** Converts a scenario with `onFailure: "block"` to `Workflow.durable`, either from the start or through a deploy. */
export const withDurable = (original: Life, dice: Dice): Life => {
  const isPlayed = (act: Act) => !isKnownException(act, original)
  const life = {
    ...original,
    events: (original.events ?? []).filter(isPlayed),
    acts: (original.acts ?? []).filter(isPlayed)
  }
  const steps = mapSteps(life.steps, (step) => ({
    ...adaptToDurable(step),
    ...(step.child && dice.next() < 0.3 && dice.allows("expires") && { child: { ...step.child, expires: true } })
  }))
  if (dice.next() < 0.7 || !dice.allows("durable=later")) return { ...life, steps, durable: true }
  const deploy: Event = {
    act: "deploy",
    change: "switch",
    step: dice.pick(allSteps(steps)).id,
    on: dice.pick(["begin", "pay", "answer", "written"]),
    ...dice.features<Event>({ hard: [0.5], after: [0.5, 500, 8000, 60_000] })
  }
  return { ...life, steps, durable: "later", events: [...life.events, deploy] }
}
