/**
 * Generates two ways of getting out of trouble that need several acts in the right order, which a fully random scenario
 * almost never has: retrying a parent and its child in turn, and a rolling deploy that the old process cannot follow.
 */
import { Struct } from "effect"
import type { Dice } from "./Dice.ts"
import type { Act, Life, Step } from "./Life.ts"

/** A child makes a payment that nothing undoes, then one that is refunded, and then fails for as long as the bank is down. */
const retriesInTurn = (dice: Dice): Life => {
  const kind = dice.pick([undefined, undefined, "split", "forEach"])
  const steps: ReadonlyArray<Step> = [
    { id: "S0a", ...dice.features<Step>({ async: [0.4], kind: [0.3, "split", "poll"] }) },
    { id: "S0b", undo: true, ...dice.features<Step>({ async: [0.4], unfinished: [0.3] }) },
    { id: "S0z", ...dice.features<Step>({ retry: [0.3, "short", "long"] }) }
  ]
  const retry = (): Act => ({ act: dice.pick(["retry", "retryChild"]), down: dice.pick([0, 60_000]), stillDown: true })
  return {
    steps: [{ id: "S0", child: { steps }, ...(kind && { kind, name: true }) }, { id: "S1" }],
    faults: [{ step: "S0z", times: 99 }],
    acts: [...dice.some(2, 4, retry), { act: "retry" }]
  }
}

/**
 * While the old and the new process overlap, an outage lets the new one handle a signal. It converts a store key of the
 * waiting run, which keeps its version. The old process may then claim the run for the next signal, but cannot read it.
 */
const mixedFleet = (dice: Dice): Life => {
  const wait = { step: "S1" }
  return {
    steps: [
      { id: "S1", kind: "wait" },
      { id: "S2", ...dice.features<Step>({ date: [0.7], undo: [0.5] }) }
    ],
    twoWorkers: true,
    events: [
      {
        act: "deploy",
        change: dice.pick(["unit", "unit", "unit", "stamp"]),
        of: "S1",
        hard: true,
        ...wait,
        on: "answer"
      },
      { act: "tip", ...wait },
      ...dice.some(1, 2, () => ({ act: "tip", ...wait, after: dice.pick([3000, 3500, 4000]) }) as const),
      { act: "outage", ...wait, after: dice.pick([500, 500, 500, 1000]) }
    ]
  }
}

/** Replaces the program and the troubles of some scenarios, and keeps their infrastructure. */
export const withRecoveries = (life: Life, dice: Dice): Life => {
  if (life.noJournal) return life
  // A run that only goes forward is not rolled back for a retry.
  if (!life.forward && dice.has("retriesInTurn", 0.08))
    return { ...Struct.pick(life, ["database", "lag", "twoWorkers", "work", "zod"]), ...retriesInTurn(dice) }
  if (life.durable === "later" || !dice.has("mixedFleet", 0.06)) return life
  return { ...Struct.pick(life, ["durable", "forward", "database", "zod"]), ...mixedFleet(dice) }
}
