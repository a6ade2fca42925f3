import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { Seat, Tour, Trip, workersWith } from "./children/runs.ts"
import { quietly } from "./continued.ts"
import { copiesFrom } from "./copies.ts"

const server = serverOfTests()

it.live.each(copiesFrom("children", "25 days", server))(
  "a saved child delivers the exit of its repaired rollback, and a timed-out one is refunded early (database: %s)",
  ([, copy]) =>
    Effect.gen(function* () {
      const requests: Array<string> = []
      const workers = workersWith((what, key) => Effect.sync(() => void requests.push(`${what}: ${key}`)))
      const continuing = Effect.gen(function* () {
        yield* Durable.retry(Trip, "trip")
        expect((yield* Durable.wait(Trip, "trip"))._tag).toBe("Aborted")

        const { origin } = (yield* (yield* Durable.Journal).find("Tour", "tour"))!
        yield* Effect.exit(Durable.wait(Seat, `${origin}/0/1.slow`))
        yield* Seat.signal(`${origin}/0/1.open`, "Confirm")
        expect((yield* Durable.wait(Tour, "tour"))._tag).toBe("Done")
        expect(requests).toEqual([`refund: ${origin}/0/1.slow/0`])
      })
      yield* continuing.pipe(Effect.provide(workers), Effect.provide(yield* copy))
    }).pipe(Effect.scoped, quietly)
)
