/** Downtime and shutdowns change neither which signals and timers a run handles, nor their order. */
import { expect, it } from "vitest"
import { numberOf } from "../../../support/seeds.ts"
import { shareOf } from "../../../support/shares.ts"
import { generate, playTimetable } from "./timetables.ts"

const firstSeed = numberOf("SLUICE_SEED") ?? 0
const seeds = Array.from({ length: numberOf("SLUICE_CASES") ?? 100 }, (_, index) => firstSeed + index)

for (const mishap of ["downtime", "shutdowns"] as const)
  it.each(shareOf(seeds))(`despite ${mishap}, a durable run does what a run in memory does: seed %i`, async (seed) => {
    const timetable = generate(seed, mishap)
    const expected = await playTimetable(timetable, "memory")
    expect(await playTimetable(timetable, "a journal"), JSON.stringify(timetable)).toEqual(expected)
  })
