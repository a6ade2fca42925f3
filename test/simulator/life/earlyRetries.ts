/** Makes steps with long retry delays fail, and lets the operator end those delays, sometimes just before a crash. */
import type { Dice } from "./Dice.ts"
import { allSteps, type Event, type Life, type Moment } from "./Life.ts"

export const withEarlyRetries = (life: Life, dice: Dice): Life => {
  // Many runs never reach their later steps, and fewer still undo them.
  const steps = allSteps(life.steps)
  const retried = steps.find(({ each, retry }) => (each ?? retry) === "long")
  const step = (retried ?? steps.find(({ undoRetry }) => undoRetry === "long"))?.id
  if (life.noJournal || step === undefined || !dice.has("act=retryNow", retried ? 1 : 0.3)) return life
  const on: Moment = retried ? "pay" : "refund"
  const events = dice.some(1, 3, (index): ReadonlyArray<Event> => {
    const trigger = { step, on, nth: index + 1, after: dice.pick([50, 1000, 3000, 6000]) }
    const retry: Event = { act: "retryNow", ...trigger, ...dice.features<Event>({ local: [0.4] }) }
    const kill: Event = { act: "kill", ...trigger, after: trigger.after + dice.pick([1, 50]) }
    return dice.has("act=kill", 0.2) ? [retry, kill] : [retry]
  })
  return {
    ...life,
    faults: [{ step, times: dice.pick([1, 2]), ...(!retried && { refund: true }) }, ...(life.faults ?? [])],
    events: [...(life.events ?? []), ...events.flat()]
  }
}
