import { expect, it } from "@effect/vitest"
import { Duration, Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { quietly } from "./continued.ts"
import { copiesFrom } from "./copies.ts"
import { Offer, offers } from "./timeouts/runs.ts"

const server = serverOfTests()

// The run comes from a saved journal. The error's duration must not include the delay.
it.live.each(copiesFrom("timeouts", "25 days", server))(
  "a `RunTimeout` error states the configured time limit for a run that had a delayed start (database: %s)",
  ([, copy]) =>
    Effect.gen(function* () {
      const error = yield* Effect.provide(Effect.flip(Durable.wait(Offer, "o")), Layer.provide(offers, yield* copy))
      expect(error).toMatchObject({ _tag: "RunTimeout", duration: Duration.millis(86_400_000) })
    }).pipe(Effect.scoped, quietly)
)
