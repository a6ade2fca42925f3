/** Adds what a system meets under load: a journal that is slow for longer than a timeout, and full workers. */
import type { Dice } from "./Dice.ts"
import { allSteps, type Event, type Life } from "./Life.ts"

const stall = (life: Life, dice: Dice): Event => {
  const step = dice.pick([life.steps[0]!, ...allSteps(life.steps)]).id
  return {
    act: dice.pick(["slowWrite", "slowWrite", "slowAnswer", "slowAnswer", "lock", "lock", "overload", "outage"]),
    down: dice.pick([3000, 7000, 12_000, 20_000, 20_000, 45_000]),
    ...dice.pick([
      // The writes that precede the first handler belong to no step.
      { step: "", on: "write" },
      { step, on: "answer", nth: dice.pick([1, 1, 2, 3]) },
      { step, on: "write", nth: dice.pick([1, 2, 3, 4]) },
      { step, on: dice.pick(["begin", "written", "refund"]) }
    ])
  }
}

export const withStalls = (life: Life, dice: Dice): Life => {
  if (life.noJournal || !dice.has("stalls", 0.75)) return life
  const stalls = dice.some(1, 3, () => stall(life, dice)).filter(({ act }) => dice.allows(`act=${act}`))
  return { ...life, events: [...(life.events ?? []), ...stalls] }
}

export const withFullWorkers = (life: Life, dice: Dice): Life => {
  if (life.noJournal) return life
  const full = dice.features<Life>({ slots: [0.2, 1, 1, 2], childSlots: [0.25, 1, 2] })
  return { ...full, ...(full.slots && { orders: full.slots + 1 }), ...life }
}
