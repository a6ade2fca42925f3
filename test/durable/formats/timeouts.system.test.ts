import { expect, it } from "@effect/vitest"
import { Duration, Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { quietly } from "./continued.ts"
import { inFile, inServer } from "./copies.ts"
import { Offer, offers } from "./timeouts/runs.ts"

const stored = { name: "format-7-timeouts", written: "2026-12-29T11:01:03Z" }
const server = serverOfTests()

// The run comes from a saved journal. The error's duration must not include the delay.
it.live.each([
  ["SQLite", inFile(stored, "25 days")],
  ["PostgreSQL", Effect.suspend(() => inServer(stored, "25 days", server().url))]
] as const)(
  "a `RunTimeout` error states the configured time limit for a run that had a delayed start (database: %s)",
  ([, copy]) =>
    Effect.gen(function* () {
      const error = yield* Effect.provide(Effect.flip(Durable.wait(Offer, "o")), Layer.provide(offers, yield* copy))
      expect(error).toMatchObject({ _tag: "RunTimeout", duration: Duration.millis(86_400_000) })
    }).pipe(Effect.scoped, quietly)
)
