/**
 * Kills processes while they undo work that the run then goes on without. The run has made a decision by then, which the
 * next process must keep. Such an undo lasts a fraction of a second, so a kill at a random moment hardly ever meets one.
 */
import type { Dice } from "./Dice.ts"
import { allSteps, type Event, type Fault, type Life, type Step } from "./Life.ts"
import { asShop, undoable } from "./shops.ts"

/** A step, and the troubles that make it undo some of its work. */
interface Undoing {
  readonly step: Step
  readonly faults?: ReadonlyArray<Fault>
  readonly events?: ReadonlyArray<Event>
}

const child = { steps: [{ id: "S0a", ...undoable }, { id: "S0z" }] }

const task = (dice: Dice): Step => ({ id: "S0", ...undoable, ...dice.features<Step>({ async: [0.5] }) })

const branches = (dice: Dice): Step => ({
  ...task(dice),
  kind: dice.pick(["split", "split", "forEach"]),
  name: true,
  ...dice.features<Step>({ child: [0.8, child], mixed: [0.8], concurrency: [0.2, 2] })
})

const lostAnswer = (dice: Dice): Fault => ({ step: "S0", how: "after", times: dice.pick([1, 1, 99]) })

const caughtFailure = (dice: Dice): Undoing => ({
  step: { ...dice.pick([task, branches])(dice), catch: "next", ...dice.features<Step>({ timeout: [0.5, "all"] }) },
  faults: [dice.pick([lostAnswer(dice), { step: "S0", how: "slow" }])]
})

const failedBranch = (dice: Dice): Undoing => ({
  step: {
    ...branches(dice),
    join: "allSettled",
    ...dice.features<Step>({ fallback: [0.5], eachTimeout: [0.7, "attempt", "all"], giveUp: [0.3, "next"] })
  },
  faults: [{ ...dice.pick([lostAnswer(dice), { step: "S0", how: "slow" }]), part: dice.pick([0, 2]) }]
})

const race = (dice: Dice): Undoing => ({
  step: { ...branches(dice), join: dice.pick(["any", "any", "atLeast", "within"]) },
  faults: dice.some(0, 1, () => ({ step: "S0", how: "slow", part: 2 }))
})

const preemptedWork = (dice: Dice): Undoing => ({
  step: { ...dice.pick([task, branches])(dice), ...dice.features<Step>({ giveUp: [0.5, "next", "refuse"] }) },
  faults: [
    { step: "S0", how: "slow" },
    { step: "S0", how: "slow", refund: true }
  ],
  events: [{ act: "halt", step: "S0", on: "pay", after: dice.pick([50, 20_000]) }]
})

const killInUndo = (dice: Dice, { id }: Step): Event => ({
  act: "kill",
  step: id,
  on: "refund",
  ...dice.features<Event>({ nth: [0.3, 2], after: [0.5, 50, 150, 300], down: [0.4, 20_000, 100_000] })
})

/** Turns some scenarios into small shops that undo work, and gives some of the others a kill in each step's undo. */
export const withKillsInUndos = (life: Life, dice: Dice): Life => {
  if (life.noJournal || !dice.allows("act=kill") || !dice.has("killsInUndos", 0.75)) return life
  if (!dice.has("shop", 0.9)) {
    const kills = allSteps(life.steps).flatMap((step) => (step.undo ? killInUndo(dice, step) : []))
    return { ...life, events: [...(life.events ?? []), ...kills] }
  }
  const { events = [], faults = [], step } = dice.pick([caughtFailure, failedBranch, race, preemptedWork])(dice)
  return asShop(life, dice, { step, faults }, [...events, ...dice.some(1, 2, () => killInUndo(dice, step))])
}
