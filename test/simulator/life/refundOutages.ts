/**
 * Lets the refunds of a race's losers fail for longer than they are retried, so that the run blocks after its winner has
 * shipped. The operator's `retry` must then keep that winner.
 */
import type { Dice } from "./Dice.ts"
import type { Act, Fault, Life, Step } from "./Life.ts"
import { asShop, disturbance, undoable } from "./shops.ts"

/** Turns some durable scenarios into races of suppliers, of which one or two are down. */
export const withRefundOutage = (life: Life, dice: Dice): Life => {
  if (life.noJournal || !dice.allows("shop") || !dice.has("refundOutages", 0.2)) return life
  const charge: Step = {
    id: "S0a",
    ...undoable,
    retry: "long",
    ...dice.features<Step>({ async: [0.4], undoRetry: [1, "short", "long"] })
  }
  const step: Step = {
    id: "S0",
    kind: dice.pick(["split", "forEach"]),
    name: true,
    child: { steps: [charge, { id: "S0z" }] },
    ...dice.pick([{ join: "any" }, { join: "any" }, { join: "atLeast" }, { join: "allSettled", until: "second" }]),
    ...dice.pick([{}, { concurrency: 2 }, { concurrency: 1, eachTimeout: "all" }, { eachTimeout: "all" }]),
    ...dice.features<Step>({ catch: [0.3, "next"] })
  }
  const faults = dice.pick([[0], [0], [0, 1], [0, 2]]).flatMap(
    (part): ReadonlyArray<Fault> => [
      { step: "S0", part, how: "after", times: 99 },
      { step: "S0", part, refund: true, times: 99 }
    ]
  )
  const events = dice.next() < 0.3 ? disturbance(dice, { step: "S0z", on: "answer" }) : []
  const earlyRetries = dice.some(0, 1, (): Act => ({ act: "retry", stillDown: true }))
  return { ...asShop(life, dice, { step, faults }, events), retriesAtEnd: true, acts: earlyRetries }
}
