/** Adds shared rate limits and skipped signals to a scenario. */
import type { Dice } from "./Dice.ts"
import { type Act, allSteps, type Event, hasBranches, type Life, mapSteps, type Step } from "./Life.ts"

/**
 * In these steps, each handler call passes the rate limit exactly once, so the checks can count calls to verify the
 * rate.
 */
const canBeLimited = (step: Step): boolean => !step.child && (step.kind === undefined || hasBranches(step))

export const withSharedRates = (life: Life, dice: Dice): Life => {
  if (!dice.has("sharedRate", 0.5)) return life
  const steps = mapSteps(life.steps, (step) =>
    canBeLimited(step) && dice.next() < 0.6 ? { ...step, sharedRate: true } : step
  )
  const step = dice.pick(allSteps(steps).filter(({ sharedRate }) => sharedRate))
  if (step === undefined) return life
  // A pause or shutdown only parks the run while it is waiting for the rate limit, so time the event to hit that wait.
  const act = dice.pick((["pause", "pause", "stop", "kill"] as const).filter((act) => dice.allows(`act=${act}`)))
  const events: ReadonlyArray<Event> =
    act === undefined || life.noJournal ? [] : [{ act, step: step.id, after: dice.pick([50, 500, 3000]) }]
  const all = [...(life.events ?? []), ...events].filter(({ act }) => act !== "pause" || dice.allows("pauseAtRate"))
  return { ...life, steps, events: all, ...dice.features<Life>({ backsOff: [0.6] }) }
}

/** Makes the `Tip` signal handler fail and block the run, and makes the operator skip that signal. */
export const withSkippedSignals = (life: Life, dice: Dice): Life => {
  if (life.noJournal || !dice.allows("act=tip") || !dice.has("act=skipSignal", 0.7)) return life
  const tip = (): Event => ({
    act: "tip",
    step: dice.pick(life.steps).id,
    ...dice.features<Event>({ after: [0.4, 50, 500], again: [0.5, 1, 5000, 40_000] })
  })
  const skip: Act = { act: "skipSignal", stillDown: true, ...dice.features<Act>({ local: [0.4] }) }
  return {
    ...life,
    faults: [{ step: "tip", by: "tip", times: dice.pick([1, 2, 99]) }, ...(life.faults ?? [])],
    events: [...(life.events ?? []), ...dice.some(1, 2, tip)],
    acts: [skip, ...(life.acts ?? []).map((act) => (act.act === "retry" && dice.next() < 0.5 ? skip : act))]
  }
}
