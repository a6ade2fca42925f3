/**
 * Adds the situations in which a run is most likely to start work too late, to forget a decision, or to miss its
 * deadline.
 */
import type { Dice } from "./Dice.ts"
import { type Act, allSteps, type Event, isShipment, type Life, mapSteps, type Step } from "./Life.ts"

/** Ends each child with a shipment, which cannot be undone, and cancels the order while the carrier is failing. */
export const withShipping = (life: Life, dice: Dice): Life => {
  if (!dice.has("shipping", 0.7)) return life
  const shipment = ({ id }: Step): Step => ({
    id: `${id}z`,
    retry: dice.pick(["short", "long"]),
    ...dice.features<Step>({ kind: [0.4, "split", "poll"], concurrency: [0.8, 1], async: [0.4] })
  })
  const steps = mapSteps(life.steps, (step) =>
    step.child ? { ...step, child: { ...step.child, steps: [...step.child.steps, shipment(step)] } } : step
  )
  const step = dice.pick(allSteps(steps).filter(isShipment))?.id
  if (step === undefined) return life
  const downtime: Event = { act: dice.pick(["stop", "kill"]), step, down: 10_000 }
  const cancel: Event = { act: "cancel", step, after: dice.pick([50, 500, 3000]) }
  const events = life.noJournal || dice.next() < 0.5 ? [cancel] : [downtime, cancel]
  return {
    ...life,
    steps,
    faults: [{ step, times: dice.pick([2, 6]) }, ...(life.faults ?? [])],
    events: [...(life.events ?? []), ...events.filter(({ act }) => dice.allows(`act=${act}`))]
  }
}

/** Replaces every crash and deploy with a clean shutdown, and adds one while a step is failing. */
export const withCleanShutdowns = (life: Life, dice: Dice): Life => {
  if (life.noJournal || !dice.allows("act=stop") || !dice.has("cleanShutdowns", 0.4)) return life
  const clean = <A extends Act>({ hard: _, ...action }: A) =>
    // Only the optional property `hard` is left out.
    (["kill", "deploy", "cutOff", "outage"].includes(action.act) ? { ...action, act: "stop" } : action) as A
  const step = dice.pick(allSteps(life.steps)).id
  const shutdown: Event = { act: "stop", step, ...dice.pick([{ nth: 2 }, { nth: 3, after: 50 }, { on: "refund" }]) }
  return {
    ...life,
    grace: dice.pick([0, 100]),
    faults: [{ step, how: "after", times: 99 }, { step, refund: true, how: "after" }, ...(life.faults ?? [])],
    events: [shutdown, ...(life.events ?? []).map(clean)],
    acts: (life.acts ?? []).map(clean)
  }
}

/** Leaves out terminations, because an operator may retry a terminated poison run, unlike other runs that have ended. */
export const withPoisonRuns = (life: Life, dice: Dice): Life => {
  if (life.noJournal || !dice.has("poison", 0.15)) return life
  return {
    ...life,
    poison: true,
    runTimeout: 30_000,
    events: (life.events ?? []).filter(({ act }) => act !== "terminate")
  }
}
