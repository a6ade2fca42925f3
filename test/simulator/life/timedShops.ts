/**
 * Generates small programs that have time limits, and a bank that mostly answers in time. In a fully random program,
 * one of the many injected faults would explain almost any timeout.
 */
import type { Dice } from "./Dice.ts"
import type { Event, Fault, Life, Step } from "./Life.ts"
import { asShop, batch, disturbance, type Shop, undoable } from "./shops.ts"

const limitsOfState = (dice: Dice): Partial<Step> => ({
  ...dice.features<Step>({ timeout: [0.6, "attempt", "all", "long", "date"], giveUp: [0.4, "next", "refuse"] }),
  ...dice.features<Step>({ catch: [0.9, "next", "next", "refuse"] })
})

const limitsOfBranches = (dice: Dice): Partial<Step> =>
  dice.features<Step>({
    eachTimeout: [0.8, "attempt", "attempt", "all", "date"],
    each: [0.6, "short", "long"],
    join: [1, "allSettled", "allSettled", "within", "any", "atLeast"],
    concurrency: [0.3, 1, 2]
  })

const slowOrFailing = (dice: Dice): Fault => ({
  step: "S0",
  part: dice.pick([0, 1, 2, 2]),
  ...dice.pick([{ how: "slow" }, { how: "late" }, { how: "slow", refund: true }, { times: 1 }, { times: 99 }])
})

/** One charge or three. */
const checkout = (dice: Dice): Shop => {
  const kind = dice.pick([undefined, "once", "split", "split", "split", "forEach"])
  const policies: Partial<Step> =
    kind === "split" || kind === "forEach"
      ? { name: true, ...limitsOfBranches(dice) }
      : dice.features<Step>({ retry: [0.7, "short", "long"], undoFirst: [0.6] })
  return {
    step: {
      id: "S0",
      ...(kind && { kind }),
      ...undoable,
      ...policies,
      ...limitsOfState(dice),
      ...dice.features<Step>({ async: [0.6, true, "aborts"] })
    },
    faults: dice.some(0, 1, () => slowOrFailing(dice)),
    triggers: [{ step: "S0" }, { step: "S0", on: "answer" }]
  }
}

/** Three children that charge and ship. */
const deliveries = (dice: Dice): Shop => ({
  step: {
    id: "S0",
    kind: dice.pick(["split", "split", "forEach"]),
    name: true,
    child: batch(dice).step.child!,
    ...undoable,
    ...limitsOfBranches(dice),
    ...limitsOfState(dice)
  },
  faults: dice.some(0, 2, () => slowOrFailing(dice)),
  triggers: [{ step: "S0a" }, { step: "S0z", on: "pay" }, { step: "S0z", on: "answer" }]
})

/** Children of which some outlast their branch's timeout, while the join still waits for others. */
const slowDeliveries = (dice: Dice): Shop => {
  const { step, triggers } = deliveries(dice)
  const fault = dice.pick<Fault>([{ step: "S0a", how: "slow" }, { step: "S0z" }])
  return {
    step: {
      ...(dice.allows("eachTimeout") && { eachTimeout: "attempt" }),
      join: "allSettled",
      concurrency: 2,
      ...step
    },
    faults: [{ ...fault, times: 3 }],
    triggers
  }
}

/** A join that has a timeout, and can do without the branch that keeps failing. */
const withOptionalBranch = (dice: Dice): Shop => {
  const branches = dice.pick<Partial<Step>>([
    { each: "long", ...(dice.allows("eachTimeout") && { eachTimeout: "all" }), timeout: "long" },
    {
      child: { steps: [{ id: "S0a", ...undoable }, { id: "S0z" }] },
      ...(dice.allows("mixed") && { mixed: true }),
      timeout: "all"
    }
  ])
  return {
    step: { id: "S0", kind: "split", ...undoable, ...branches, join: "allSettled", catch: "next" },
    faults: [{ step: "S0", part: 2, times: 99 }],
    triggers: [branches.child ? { step: "S0z", on: "pay" } : { step: "S0", on: "answer" }]
  }
}

export const withTimedShop = (life: Life, dice: Dice): Life => {
  if (life.noJournal || !dice.has("shop", 0.6)) return life
  const shop = dice.pick([checkout, checkout, checkout, deliveries, slowDeliveries, withOptionalBranch])(dice)
  const trigger = dice.pick(shop.triggers)
  // A quick shutdown leaves the step unfinished, and the next process finds all of its limits expired.
  const downtime: Event = { ...trigger, act: "stop", down: 100_000 }
  return dice.next() < 0.2
    ? asShop({ ...life, grace: 100 }, dice, shop, [downtime])
    : asShop(life, dice, shop, dice.some(0, 1, () => disturbance(dice, trigger)).flat())
}
