/** Checks that stored join summaries stay readable, and that their runs can resume. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { copiesFrom } from "./copies.ts"
import { Tour, tours } from "./joins/runs.ts"

const server = serverOfTests()

const outcomes = Effect.map(Durable.history(Tour, "t", { joins: true }), (visits) =>
  visits.map(({ join }) =>
    join?.branches.map(({ attempts, error = "", name, outcome }) => `${name} ${outcome} x${attempts} ${error}`.trim())
  )
)

it.live.each(copiesFrom("joins", "1 day", server))(
  "`Durable.history` reports the branch outcomes that an earlier Sluice release stored, both before and after the run resumes (database: %s)",
  ([, copy]) =>
    Effect.gen(function* () {
      const asked = ["air succeeded x1", "rail failed x2 strike", "road interrupted x1"]
      const continued = Effect.gen(function* () {
        expect(yield* outcomes).toEqual([asked, ["check succeeded x1", "vote running x1"]])
        yield* Effect.andThen(Tour.signal("t", "Vote"), Durable.wait(Tour, "t"))
        expect(yield* outcomes).toEqual([asked, ["check succeeded x1", "vote succeeded x1"], undefined])
      })
      yield* Effect.provide(continued, Layer.provide(tours, yield* copy))
    }).pipe(Effect.scoped)
)
