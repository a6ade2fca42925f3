import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { Seat, Tour, Trip, workersWith } from "./children/runs.ts"
import { quietly } from "./continued.ts"
import { inFile, inServer } from "./copies.ts"

const stored = { name: "format-7-0.8.0-children", written: "2027-01-01T21:35:19Z" }
const storedBy090 = { name: "format-7-0.9.0-children", written: "2027-01-02T12:15:44Z" }
const storedBy0100 = { name: "format-7-0.10.0-children", written: "2027-01-03T06:06:12Z" }
const storedBy0110 = { name: "format-7-0.11.0-children", written: "2027-01-04T06:37:45Z" }
const server = serverOfTests()

it.live.each([
  ["SQLite", inFile(stored, "25 days")],
  ["PostgreSQL", Effect.suspend(() => inServer(stored, "25 days", server().url))],
  ["SQLite, from 0.9.0", inFile(storedBy090, "25 days")],
  ["PostgreSQL, from 0.9.0", Effect.suspend(() => inServer(storedBy090, "25 days", server().url))],
  ["SQLite, from 0.10.0", inFile(storedBy0100, "25 days")],
  ["PostgreSQL, from 0.10.0", Effect.suspend(() => inServer(storedBy0100, "25 days", server().url))],
  ["SQLite, from 0.11.0", inFile(storedBy0110, "25 days")],
  ["PostgreSQL, from 0.11.0", Effect.suspend(() => inServer(storedBy0110, "25 days", server().url))]
] as const)(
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
