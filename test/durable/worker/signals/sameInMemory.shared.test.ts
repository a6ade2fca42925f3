/** Signals, timers, the end of a delay, the start of the work and a join take the same turns in memory and in a journal. */
import { expect, it } from "vitest"
import { numberOf } from "../../../support/seeds.ts"
import { shareOf } from "../../../support/shares.ts"
import { generate, playMachine } from "./slowMachines.ts"

const firstSeed = numberOf("SLUICE_SEED") ?? 0
const seeds = Array.from({ length: numberOf("SLUICE_CASES") ?? 1000 }, (_, index) => firstSeed + index)

it.each(shareOf(seeds))(
  "a machine with delays, reminders and retried handlers behaves alike in both: seed %i",
  async (seed) => {
    const machine = generate(seed)
    const expected = await playMachine(machine, "memory")
    expect(await playMachine(machine, "a journal"), JSON.stringify(machine)).toEqual(expected)
  }
)
