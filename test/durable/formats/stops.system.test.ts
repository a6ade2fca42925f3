import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { quietly } from "./continued.ts"
import { copiesFrom } from "./copies.ts"
import { Sale, Trip, workersWith } from "./stops/runs.ts"

const server = serverOfTests()

it.live.each(copiesFrom("stops", "25 days", server))(
  "saved runs keep a crash's grace period, a child's timeout and a branch's end (database: %s)",
  ([, copy]) =>
    Effect.gen(function* () {
      const requests: Array<string> = []
      const workers = workersWith((what) => Effect.sync(() => requests.push(what)))
      const isUndoing = Effect.map(
        Effect.delay(Durable.get(Sale, "s"), 50),
        ({ status }) => status !== "paused" && status !== "running"
      )
      const continuing = Effect.gen(function* () {
        yield* Effect.andThen(Durable.cancel(Sale, "s"), Effect.repeat(isUndoing, { until: (is) => is }))
        return [(yield* Durable.wait(Trip, "t"))._tag, (yield* Effect.delay(Durable.get(Sale, "s"), 500)).status]
      })
      expect(yield* Effect.provide(continuing, Layer.provide(workers, yield* copy))).toEqual(["Booked", "undoing"])
      expect(requests).toEqual(["refund hotel"])
    }).pipe(Effect.scoped, quietly)
)
