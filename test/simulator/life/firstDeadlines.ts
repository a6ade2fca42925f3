/** Gives a scenario's wait a `since: "first"` deadline, a loop that returns to it, and perhaps a new name meanwhile. */
import type { Dice } from "./Dice.ts"
import type { Event, Life } from "./Life.ts"

export const withFirstDeadline = (life: Life, dice: Dice): Life => {
  const { acts = [], events = [], keepVisits, noJournal, steps } = life
  const wait = steps.slice(0, -1).find(({ kind }) => kind === "wait")
  // A deadline may rightly start again if the history is incomplete, or if the run can bypass the wait's first round.
  const mayRestart =
    keepVisits ||
    steps.some(({ id, skip }) => skip && id < (wait?.id ?? "")) ||
    [...acts, ...events].some(({ act }) => act === "retryFrom" || act === "fork")
  if (wait === undefined || mayRestart || !dice.has("sinceFirst", 0.9)) return life
  const next = steps[steps.indexOf(wait) + 1]!
  const rename: Event = { act: "deploy", change: "rename", of: wait.id, step: wait.id, on: "answer", after: 500 }
  return {
    ...life,
    steps: steps.map((step) => {
      if (step === wait) return { ...step, deadline: true, sinceFirst: true }
      return step === next ? { ...step, back: wait.id, date: true } : step
    }),
    ...(!noJournal && dice.allows("act=deploy") && dice.next() < 0.7 && { events: [...events, rename] })
  }
}
