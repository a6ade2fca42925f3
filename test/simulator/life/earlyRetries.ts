/** Makes steps with long retry delays fail, and lets the operator end those delays, sometimes just before a crash. */
import type { Dice } from "./Dice.ts"
import { allSteps, type Event, type Life } from "./Life.ts"

export const withEarlyRetries = (life: Life, dice: Dice): Life => {
  const steps = allSteps(life.steps).filter(({ each, retry, undoRetry }) => [each, retry, undoRetry].includes("long"))
  if (life.noJournal || steps.length === 0 || !dice.has("act=retryNow", 1)) return life
  const { id: step, undoRetry } = dice.pick(steps)
  const events = dice.some(1, 3, (): ReadonlyArray<Event> => {
    const on = dice.pick(["pay", undoRetry ? "refund" : "pay"])
    const trigger = { step, on, nth: dice.pick([1, 1, 2, 3]), after: dice.pick([50, 1000, 3000, 6000]) }
    const retry: Event = { act: "retryNow", ...trigger, ...dice.features<Event>({ local: [0.4] }) }
    return dice.has("act=kill", 0.2)
      ? [retry, { act: "kill", ...trigger, after: trigger.after + dice.pick([1, 50]) }]
      : [retry]
  })
  return {
    ...life,
    faults: [...(life.faults ?? []), { step, times: dice.pick([1, 2]) }],
    events: [...(life.events ?? []), ...events.flat()]
  }
}
