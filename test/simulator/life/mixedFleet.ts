/** Generates a rolling deploy that the old process cannot follow, which a fully random scenario almost never has. */
import { Struct } from "effect"
import type { Dice } from "./Dice.ts"
import type { Life, Step } from "./Life.ts"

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
export const withMixedFleet = (life: Life, dice: Dice): Life =>
  !life.noJournal && dice.has("mixedFleet", 0.06)
    ? { ...Struct.pick(life, ["retriesAtEnd", "database", "zod"]), ...mixedFleet(dice) }
    : life
