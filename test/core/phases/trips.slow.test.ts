/** Compares generated workflows with phases and delayed transitions with a model of the manual's rules. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { seeds } from "../../support/seeds.ts"
import { drive } from "./driver.ts"
import { anyTrip, build, horizon, predict, scriptOf } from "./trips.ts"

it.each(seeds)("runs in memory and in a journal with restarts do what the model predicts, with seed %i", (seed) =>
  fc.assert(
    fc.property(anyTrip, async (trip) => {
      const expected = predict(trip)
      fc.pre(expected !== undefined)
      for (const where of ["memory", "a journal"] as const) {
        const log: Array<string> = []
        const played = await drive(where, build(where, trip, log), log, { script: scriptOf(trip), until: horizon })
        expect(played, where).toEqual(expected)
      }
    }),
    { seed, numRuns: 120 }
  )
)
